package dev.rondo.etcd.balancer.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple.Tuple2;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamespaceTest {
  @Property
  void aPrefixedRangeContainsNoKeyOutsideTheNamespace(
      @ForAll("bytes") Bytes prefix, @ForAll("ranges") KeyRange names, @ForAll("bytes") Bytes key) {
    KeyRange keys = Namespace.ROOT.nested(prefix).addPrefix(names);

    boolean isInside = key.size() > prefix.size() && key.startsWith(prefix);
    assertThat(keys.contains(key)).isEqualTo(isInside && names.contains(key.from(prefix.size())));
  }

  @Property
  void prefixingARangeAndAKeyPreservesContainment(
      @ForAll("bytes") Bytes prefix,
      @ForAll("ranges") KeyRange names,
      @ForAll("bytes") Bytes name) {
    Namespace namespace = Namespace.ROOT.nested(prefix);

    assertThat(namespace.addPrefix(names).contains(namespace.addPrefix(name)))
        .isEqualTo(names.contains(name));
  }

  @Property
  void removePrefixReversesAddPrefix(@ForAll("bytes") Bytes prefix, @ForAll("bytes") Bytes name) {
    Namespace namespace = Namespace.ROOT.nested(prefix);
    Bytes key = namespace.addPrefix(name);

    assertThat(key).isEqualTo(prefix.append(name));
    assertThat(namespace.contains(key)).isTrue();
    assertThat(namespace.removePrefix(key, "get")).isEqualTo(name);
  }

  @Property
  void aNestedNamespaceAppliesBothPrefixes(
      @ForAll("bytes") Bytes outer,
      @ForAll("bytes") Bytes inner,
      @ForAll("ranges") KeyRange names) {
    Namespace nested = Namespace.ROOT.nested(outer).nested(inner);

    assertThat(nested.addPrefix(names))
        .isEqualTo(Namespace.ROOT.nested(outer.append(inner)).addPrefix(names));
    assertThat(nested.addPrefix(names))
        .isEqualTo(
            Namespace.ROOT.nested(outer).addPrefix(Namespace.ROOT.nested(inner).addPrefix(names)));
  }

  /** Uses only a few different bytes, so that common prefixes and boundary cases occur. */
  @Provide
  Arbitrary<Bytes> bytes() {
    return Arbitraries.of((byte) 0, (byte) 1, (byte) 'a', (byte) 0xfe, (byte) 0xff)
        .array(byte[].class)
        .ofMinSize(1)
        .ofMaxSize(4)
        .map(Bytes::of);
  }

  @Provide
  Arbitrary<KeyRange> ranges() {
    return Arbitraries.oneOf(
        bytes().map(KeyRange::key),
        bytes().map(KeyRange::prefix),
        bytes().map(KeyRange::from),
        bytes().tuple2().filter(ends -> !ends.get1().equals(ends.get2())).map(this::between),
        Arbitraries.just(KeyRange.all()));
  }

  private KeyRange between(Tuple2<Bytes, Bytes> ends) {
    return ends.get1().compareTo(ends.get2()) < 0
        ? KeyRange.interval(ends.get1(), ends.get2())
        : KeyRange.interval(ends.get2(), ends.get1());
  }

  @Test
  void limitsAnOpenEndedRangeToTheEndOfThePrefix() {
    Bytes ff = Bytes.of((byte) 0xff, (byte) 0xff);

    assertThat(Namespace.ROOT.nested(Bytes.utf8("a/")).addPrefix(KeyRange.from("k")))
        .isEqualTo(KeyRange.interval("a/k", "a0"));
    assertThat(Namespace.ROOT.nested(Bytes.utf8("a/")).addPrefix(KeyRange.all()))
        .isEqualTo(KeyRange.interval("a/\0", "a0"));
    assertThat(Namespace.ROOT.nested(ff).addPrefix(KeyRange.from("k")))
        .isEqualTo(KeyRange.from(ff.append(Bytes.utf8("k"))));
    assertThat(
            Namespace.ROOT
                .nested(Bytes.of((byte) 'a', (byte) 0xff))
                .addPrefix(KeyRange.all())
                .end())
        .isEqualTo(Bytes.utf8("b"));
  }

  @Test
  void theRootNamespaceLeavesKeysAndRangesUnchanged() {
    Bytes key = Bytes.utf8("k");
    KeyValue kv = kv(key);

    assertThat(Namespace.ROOT.addPrefix(key)).isSameAs(key);
    assertThat(Namespace.ROOT.addPrefix(KeyRange.all())).isSameAs(KeyRange.all());
    assertThat(Namespace.ROOT.removePrefix(key, "get")).isSameAs(key);
    assertThat(Namespace.ROOT.removePrefix(kv, "get")).isSameAs(kv);
    assertThat(Namespace.ROOT.contains(key)).isTrue();
  }

  @Test
  void removePrefixChangesOnlyTheKeyOfAKeyValue() {
    KeyValue kv = kv(Bytes.utf8("a/k"));

    assertThat(Namespace.ROOT.nested(Bytes.utf8("a/")).removePrefix(kv, "get"))
        .isEqualTo(kv(Bytes.utf8("k")));
  }

  private static KeyValue kv(Bytes key) {
    return new KeyValue(key, Bytes.utf8("v"), Revision.of(10), Revision.of(20), 3, LeaseId.of(77));
  }

  @Test
  void rejectsAKeyOutsideTheNamespaceWithoutRevealingIt() {
    Namespace namespace = Namespace.ROOT.nested(Bytes.utf8("a/"));

    for (String outside : new String[] {"a/", "a", "a0", "b/k", "k"}) {
      assertThat(namespace.contains(Bytes.utf8(outside))).isFalse();
      assertThatThrownBy(() -> namespace.removePrefix(Bytes.utf8(outside), "get"))
          .isInstanceOfSatisfying(
              EtcdException.class,
              failure -> assertThat(failure.code()).isEqualTo(Code.MALFORMED_RESPONSE))
          .hasMessage(
              "get: the response has a key outside of the namespace. If this recurs, check the"
                  + " server and any proxy in front of it [no endpoint, attempts 1]");
    }
  }

  @Test
  void refusesAnEmptyPrefix() {
    assertThatThrownBy(() -> Namespace.ROOT.nested(Bytes.EMPTY))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the prefix of a namespace must not be empty");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tenant-7", "tenant", "a/b", "café", "注文", "\ud840\udc00"})
  void rejectsATextPrefixThatEndsWithALetterOrADigit(String prefix) {
    assertThatThrownBy(() -> Namespace.checkedPrefix(prefix))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"t7/", "t7:", "t7.", "t7_", "t7\0", "注文／", "C:\\"})
  void acceptsATextPrefixThatEndsWithASeparator(String prefix) {
    assertThat(Namespace.checkedPrefix(prefix)).isEqualTo(Bytes.utf8(prefix));
  }
}
