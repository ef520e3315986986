package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which operations warn of a namespace whose prefix has no separator. */
class NamespaceSeparatorTest {
  private static final KeyRange ALL = KeyRange.all();

  @RegisterExtension static final CompanionExtension server = CompanionExtension.members(1);
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final Etcd etcd = Etcd.builder().endpoints(server.endpoints()).build();

  @AfterEach
  void close() {
    etcd.close();
  }

  static List<Arguments> operations() {
    return List.of(
        row("delete", kv -> kv.delete(ALL), 1),
        row("async", kv -> kv.async().delete(ALL).join(), 1),
        row("guarded", kv -> kv.guardedBy(Compare.missing("a")).delete(ALL), 1),
        row("nested transaction", kv -> kv.txn(Txn.of(Op.txn(Txn.of(Op.delete(ALL))))), 1),
        row("inner namespace without a separator", kv -> kv.namespace("/a").delete(ALL), 1),
        row("inner namespace with a separator", kv -> kv.namespace("/").delete(ALL), 0),
        row("names with a separator", kv -> kv.delete(KeyRange.prefix("/")), 0),
        row("one key", kv -> kv.delete("a"), 0),
        row("get", kv -> kv.get(ALL), 0));
  }

  private static Arguments row(String name, Consumer<KvClient> operation, int warnings) {
    return argumentSet(name, operation, warnings);
  }

  @ParameterizedTest
  @MethodSource("operations")
  void warnsOnceOfAMissingSeparatorAndLogsTheCallerButNotThePrefix(
      Consumer<KvClient> operation, int warnings) {
    operation.accept(etcd.namespace("tenant-7").kv());
    operation.accept(etcd.kv().namespace("tenant-8"));

    assertThat(log.text().lines().filter(line -> line.contains("does not end with a separator")))
        .hasSize(warnings)
        .allMatch(line -> line.contains("(NamespaceSeparatorTest.java:"));
    assertThat(log.text()).doesNotContain("tenant");
  }
}
