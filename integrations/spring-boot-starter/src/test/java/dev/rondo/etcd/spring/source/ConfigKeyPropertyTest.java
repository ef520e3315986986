package dev.rondo.etcd.spring.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;

class ConfigKeyPropertyTest extends ParserContract {
  private static final String FOLDER = "config/büro/";
  private static final Bytes SECRET = Bytes.utf8("the value of the key is a secret");

  @Override
  protected List<byte[]> samples() {
    return utf8(
        "shop.max-items",
        "shop/hosts[0]/name_1",
        "routes[/a/ü].Outer$Inner",
        "spring/config/import",
        "\uFEFFtwo\nlines\r\n");
  }

  @Override
  protected void check(byte[] input) {
    checkAsName(Bytes.of(input));
    checkAsValue(SECRET.append(Bytes.of(input)));
  }

  private static void checkAsName(Bytes name) {
    ConfigKey key = key(name, SECRET);
    assertThat(key.toString()).doesNotContainPattern("\\p{C}").hasSizeLessThan(300);
    if (!key.isPropertyName()) {
      return;
    }
    EtcdProperty property = key.asProperty();
    assertThat(property.name().replace('/', '.')).isEqualTo(name.utf8().replace('/', '.'));
    assertThat(key(Bytes.utf8(property.name()), SECRET).asProperty().name())
        .isEqualTo(property.name());
  }

  private static void checkAsValue(Bytes value) {
    try {
      assertThat(Bytes.utf8(key(Bytes.utf8("name"), value).text())).isEqualTo(value);
    } catch (EtcdConfigurationException e) {
      assertThat(e).hasNoCause().message().doesNotContain(SECRET.utf8());
    }
  }

  @Property(seed = SEED, tries = 100)
  void slashesBecomeDotsExceptInBrackets(
      @ForAll @Size(min = 1, max = 4)
          List<@AlphaChars @StringLength(min = 1, max = 5) String> words) {
    String path = String.join("/", words);
    String dotted = String.join(".", words);

    EtcdProperty property = key(Bytes.utf8(path + "[" + path + "]/" + path), SECRET).asProperty();

    assertThat(property.name()).isEqualTo(dotted + "[" + path + "]." + dotted);
  }

  @Property(seed = SEED, tries = 100)
  void stripsOnlyTheByteOrderMarkAndTheFinalLineBreakFromAValue(@ForAll String text) {
    String value = text.replace('\0', '\n');

    EtcdProperty property =
        key(Bytes.utf8("name"), Bytes.utf8("\uFEFF" + value + "\r\n")).asProperty();

    assertThat(property.value()).isEqualTo(value);
  }

  private static ConfigKey key(Bytes name, Bytes value) {
    Revision revision = Revision.of(2);
    return new ConfigKey(
        FOLDER,
        new KeyValue(Bytes.utf8(FOLDER).append(name), value, revision, revision, 1, LeaseId.NONE));
  }
}
