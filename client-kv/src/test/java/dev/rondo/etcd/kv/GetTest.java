package dev.rondo.etcd.kv;

import static dev.rondo.etcd.kv.Samples.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class GetTest {
  private static final Revision FIVE = Revision.of(5);

  @AutoClose private final KvServer server = new KvServer();
  private final KvClient kv = server.kv;

  @Test
  void asksForOneKey() {
    kv.get("k");

    assertThat(server.received(KVGrpc.getRangeMethod()))
        .isEqualTo(RangeRequest.newBuilder().setKey(utf8("k")).build());
  }

  @Test
  void findsAKey() {
    server.answer(
        KVGrpc.getRangeMethod(),
        RangeResponse.newBuilder().addKvs(Samples.WIRE_KEY_VALUE).setCount(1).build());

    assertThat(kv.get(Bytes.utf8("k"))).contains(Samples.KEY_VALUE);
  }

  @Test
  void returnsEmptyForAMissingKey() {
    assertThat(kv.get("k")).isEmpty();
  }

  @Test
  void readsARange() {
    server.answer(
        KVGrpc.getRangeMethod(),
        RangeResponse.newBuilder()
            .setHeader(Samples.WIRE_HEADER)
            .addKvs(Samples.WIRE_KEY_VALUE)
            .setCount(12)
            .setMore(true)
            .build());

    RangeResult result = kv.get(KeyRange.prefix("k"));

    assertThat(result.header()).isEqualTo(Samples.HEADER);
    assertThat(result.kvs()).containsExactly(Samples.KEY_VALUE);
    assertThat(result.count()).isEqualTo(12);
    assertThat(result.more()).isTrue();
    assertThat(server.received(KVGrpc.getRangeMethod()))
        .isEqualTo(RangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l")).build());
  }

  static Stream<Arguments> ranges() {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    return Stream.of(
        arguments(KeyRange.key("k"), utf8("k"), ByteString.EMPTY),
        arguments(KeyRange.interval("a", "c"), utf8("a"), utf8("c")),
        arguments(KeyRange.from("a"), utf8("a"), zero),
        arguments(KeyRange.all(), zero, zero));
  }

  @ParameterizedTest
  @MethodSource("ranges")
  void encodesARangeAsKeyAndRangeEnd(KeyRange range, ByteString key, ByteString end) {
    kv.get(range);

    assertThat(server.received(KVGrpc.getRangeMethod()))
        .isEqualTo(RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build());
  }

  static Stream<Arguments> options() {
    return Stream.of(
        option("limit", get -> get.limit(7), sent -> sent.setLimit(7)),
        option("revision", get -> get.revision(FIVE), sent -> sent.setRevision(5)),
        option("serializable", get -> get.serializable(), sent -> sent.setSerializable(true)),
        option("keysOnly", get -> get.keysOnly(), sent -> sent.setKeysOnly(true)),
        option("countOnly", get -> get.countOnly(), sent -> sent.setCountOnly(true)),
        option("minMod", get -> get.minModRevision(FIVE), sent -> sent.setMinModRevision(5)),
        option("maxMod", get -> get.maxModRevision(FIVE), sent -> sent.setMaxModRevision(5)),
        option(
            "minCreate", get -> get.minCreateRevision(FIVE), sent -> sent.setMinCreateRevision(5)),
        option(
            "maxCreate", get -> get.maxCreateRevision(FIVE), sent -> sent.setMaxCreateRevision(5)),
        option("key ascend", get -> get.sort(SortTarget.KEY, SortOrder.ASCEND), sent -> sent),
        sort(SortTarget.KEY, SortOrder.DESCEND),
        sort(SortTarget.VERSION, SortOrder.ASCEND),
        sort(SortTarget.CREATE, SortOrder.DESCEND),
        sort(SortTarget.MOD, SortOrder.ASCEND),
        sort(SortTarget.VALUE, SortOrder.DESCEND));
  }

  private static Arguments sort(SortTarget target, SortOrder order) {
    return option(
        target + " " + order,
        get -> get.sort(target, order),
        sent ->
            sent.setSortTarget(RangeRequest.SortTarget.valueOf(target.name()))
                .setSortOrder(RangeRequest.SortOrder.valueOf(order.name())));
  }

  private static Arguments option(
      String name, Consumer<GetOptions> option, UnaryOperator<RangeRequest.Builder> sent) {
    return arguments(name, option, sent);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("options")
  void sendsEachOption(
      String name, Consumer<GetOptions> option, UnaryOperator<RangeRequest.Builder> sent) {
    var expected = RangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"));

    kv.get(KeyRange.prefix("k"), option);

    assertThat(server.received(KVGrpc.getRangeMethod())).isEqualTo(sent.apply(expected).build());
  }

  @Test
  void acceptsOptionsStoredInAVariable() {
    Consumer<GetOptions> options = get -> get.limit(3).keysOnly();

    kv.get(KeyRange.key("k"), options);

    assertThat(server.received(KVGrpc.getRangeMethod()))
        .isEqualTo(
            RangeRequest.newBuilder().setKey(utf8("k")).setLimit(3).setKeysOnly(true).build());
  }

  @Test
  void readsASingleKeyWithOptions() {
    server.answer(
        KVGrpc.getRangeMethod(), RangeResponse.newBuilder().addKvs(Samples.WIRE_KEY_VALUE).build());

    assertThat(kv.get("k", get -> get.serializable().revision(FIVE))).contains(Samples.KEY_VALUE);

    assertThat(server.received(KVGrpc.getRangeMethod()))
        .isEqualTo(
            RangeRequest.newBuilder()
                .setKey(utf8("k"))
                .setSerializable(true)
                .setRevision(5)
                .build());
  }

  @Test
  void refusesToCountOneKey() {
    assertThatThrownBy(() -> kv.get("k", get -> get.countOnly()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("countOnly cannot be used when reading a single key. Pass a KeyRange instead");
  }

  static Stream<Arguments> refused() {
    String noBounds =
        "countOnly cannot be combined with revision filters,"
            + " because etcd always counts the whole range";
    return Stream.of(
        refusal(get -> get.limit(-1), "limit must be at least 0, but was -1"),
        refusal(get -> get.countOnly().minModRevision(FIVE), noBounds),
        refusal(get -> get.countOnly().maxModRevision(FIVE), noBounds),
        refusal(get -> get.countOnly().minCreateRevision(FIVE), noBounds),
        refusal(get -> get.countOnly().maxCreateRevision(FIVE), noBounds));
  }

  private static Arguments refusal(Consumer<GetOptions> options, String message) {
    return arguments(options, message);
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("refused")
  void refusesOptionsThatDoNotGoTogether(Consumer<GetOptions> options, String message) {
    assertThatThrownBy(() -> kv.get(KeyRange.all(), options))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
    assertThat(server.script.calls()).isEmpty();
  }

  @Test
  void refusesAnEmptyKey() {
    assertThatThrownBy(() -> kv.get(""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("a key must not be empty");
    assertThatThrownBy(() -> kv.async().get(Bytes.EMPTY))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
