package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.lease.SelfHealingLease;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what people see when they print results and events. */
class PrintedResultsTest {
  private static final String KEY = "orders/17\n";
  private static final String VALUE = "hunter2";
  private static final KeyRange ORDERS = KeyRange.prefix("orders/");

  @RegisterExtension static final CompanionExtension server = CompanionExtension.members(1);

  private final Etcd etcd = Etcd.builder().endpoints(server.endpoints()).build();

  @AfterEach
  void close() {
    etcd.close();
  }

  static List<Arguments> results() {
    return List.of(
        row("get", etcd -> etcd.kv().get(KEY)),
        row("range", etcd -> etcd.kv().get(ORDERS)),
        row("scan", etcd -> etcd.kv().async().scan(ORDERS).join()),
        row("put", etcd -> etcd.kv().put(KEY, VALUE, put -> put.prevKv())),
        row("putIfAbsent", etcd -> etcd.kv().putIfAbsent(KEY, VALUE)),
        row("delete", etcd -> etcd.kv().delete(KEY, delete -> delete.prevKv())),
        row("comparison", etcd -> Compare.value(KEY).isEqualTo(VALUE)),
        row("transaction", etcd -> etcd.kv().txn(Txn.of(Op.get(KEY)))),
        row("put event", etcd -> events(etcd, Op.put(KEY, VALUE))),
        row("delete event", etcd -> events(etcd, Op.delete(KEY))),
        row("cache", etcd -> etcd.kv().cache(ORDERS).snapshot().map()),
        row("bound keys", etcd -> bind(etcd).keys()),
        row("keys of a lease", etcd -> etcd.leases().timeToLiveWithKeys(bind(etcd).id())));
  }

  private static Arguments row(String name, Function<Etcd, Object> result) {
    return argumentSet(name, result);
  }

  private static Object events(Etcd etcd, Op change) {
    try (WatchIterator watch = etcd.kv().watchIterator(ORDERS)) {
      etcd.kv().txn(Txn.of(change));
      return watch.next(Duration.ofSeconds(30));
    }
  }

  private static SelfHealingLease bind(Etcd etcd) {
    SelfHealingLease lease = etcd.leases().selfHealing(Duration.ofMinutes(1));
    lease.bind(KEY, VALUE);
    await().until(() -> !lease.keys().isEmpty());
    return lease;
  }

  @ParameterizedTest
  @MethodSource("results")
  void showsTheEscapedKeyAndNotTheValue(Function<Etcd, Object> result) {
    etcd.kv().put(KEY, VALUE);

    assertThat(result.apply(etcd).toString())
        .contains("\"orders/17\\n\"")
        .doesNotContain(VALUE, "\n");
  }

  @ParameterizedTest
  @CsvSource({"paid, 4", "'', 0", "' ', 1", "'a\r\n', 3", "größe, 7", "😀, 4", "{\"pin\":1}, 9"})
  void showsTheSizeOfAValueAndHowToReadIt(String value, int size) {
    etcd.kv().put("a", value);

    KeyValue found = etcd.kv().get("a").orElseThrow();

    assertThat(found.value().utf8()).isEqualTo(value);
    assertThat(found)
        .hasToString(
            "KeyValue[key=\"a\", value=Bytes[size=%s, content hidden: compare or print utf8() or hex()],"
                + " createRevision=%s, modRevision=%s, version=%s, lease=0]",
            size, found.createRevision(), found.modRevision(), found.version());
  }
}
