package dev.rondo.etcd.integration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.ManualPage;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.mockito.ArgumentCaptor;

/** Tests that operations are values, which a unit test can compare and inspect. */
class OperationValuesTest {
  private static final LeaseId LEASE = LeaseId.of(7);

  private static List<Op> differentOperations() {
    return List.of(
        Op.put("a", "1"),
        Op.put("a", "2"),
        Op.put("b", "1"),
        Op.put("a", "1", put -> put.lease(LEASE)),
        Op.put("a", "1", put -> put.ttl(Duration.ofSeconds(7))),
        Op.put("a", "1", put -> put.prevKv()),
        Op.get("a"),
        Op.get(KeyRange.prefix("a")),
        Op.get(KeyRange.prefix("a"), get -> get.limit(1)),
        Op.get(KeyRange.prefix("a"), get -> get.after("ab")),
        Op.delete("a"),
        Op.delete("a", delete -> delete.prevKv()),
        Op.txn(Txn.of(Op.get("a"))),
        Op.txn(Txn.of(Op.get("b"))));
  }

  @Test
  void operationsAreEqualIfTheyHaveTheSameArguments() {
    List<Op> operations = differentOperations();

    assertThat(operations).doesNotHaveDuplicates().isEqualTo(differentOperations());
    assertThat(operations).hasSameHashCodeAs(differentOperations());
    assertThat(Op.put(Bytes.utf8("a"), Bytes.utf8("1"), put -> put.prevKv(false)))
        .isEqualTo(Op.put("a", "1"));
  }

  @Test
  void anOperationIsUnaffectedByLaterChangesToItsOptions() {
    List<PutOptions> kept = new ArrayList<>();
    Op put = Op.put("a", "1", kept::add);

    kept.get(0).lease(LEASE).ttl(Duration.ofSeconds(7));

    assertThat(put).isEqualTo(Op.put("a", "1"));
  }

  @Test
  void anOperationExposesItsKindAndArguments() {
    Op put = Op.put("a", "1", options -> options.ttl(Duration.ofMillis(1500)));
    Op delete = Op.delete(KeyRange.prefix("a/"));
    Op nested = Op.txn(Txn.of(put));

    assertThat(List.of(Op.get("a"), put, delete, nested))
        .map(Op::kind)
        .containsExactly(Op.Kind.values());
    assertThat(put.range()).contains(KeyRange.key("a"));
    assertThat(put.value()).contains(Bytes.utf8("1"));
    assertThat(put.ttl()).contains(Duration.ofSeconds(2));
    assertThat(put.lease()).isEqualTo(LeaseId.NONE);
    assertThat(put.nested()).isEmpty();
    assertThat(delete.range()).contains(KeyRange.prefix("a/"));
    assertThat(delete.value()).isEmpty();
    assertThat(delete.ttl()).isEmpty();
    assertThat(nested.nested()).contains(Txn.of(put));
    assertThat(nested.range()).isEmpty();
  }

  @Test
  void anOperationPrintsItsKeysAndOptionsButNoValue() {
    Op page =
        Op.get(
            KeyRange.all(),
            get ->
                get.limit(5)
                    .after("a\n")
                    .revision(Revision.of(3))
                    .sort(SortTarget.KEY, SortOrder.DESCEND));

    assertThat(page)
        .hasToString(
            "Op.get[KeyRange[all], limit=5, after=\"a\\n\", revision=3, sort=KEY DESCEND]");
    assertThat(Op.get("orders/17", get -> get.keysOnly()))
        .hasToString("Op.get[KeyRange[key=\"orders/17\"], keysOnly]");
    assertThat(Op.put("a", "1", put -> put.lease(LEASE).prevKv()))
        .hasToString("Op.put[key=\"a\", value=%s, lease=7, prevKv]", Bytes.utf8("2"));
  }

  @Test
  @SuppressWarnings("DirectInvocationOnMock") // the calls stand for the code under test
  void aMockVerifiesATransactionAndTheLeaseOfAPut() {
    KvClient kv = mock(KvClient.class);
    LeaseId lease = LeaseId.of(7);

    // the code under test makes these calls
    kv.txn(Txn.when(Compare.missing("owner")).then(Op.put("owner", "me")));
    kv.put("workers/7", "idle", put -> put.lease(lease));

    verify(kv).txn(Txn.when(Compare.missing("owner")).then(Op.put("owner", "me")));
    ArgumentCaptor<Consumer<PutOptions>> options = ArgumentCaptor.captor();
    verify(kv).put(eq("workers/7"), eq("idle"), options.capture());
    assertThat(Op.put("workers/7", "idle", options.getValue()).lease()).isEqualTo(lease);

    assertThatThrownBy(() -> verify(kv).txn(Txn.of(Op.put("heir", "me"))))
        .hasMessageContainingAll("Op.put[key=\"heir\"", "Op.put[key=\"owner\"");
  }

  @Test
  void theUnitTestOfTheGuidePasses(@TempDir Path folder) throws Exception {
    ManualPage page = new ManualPage(Path.of("../docs/guide/testing.md"));
    page.compile(page.block("java", "class WorkerTest "), "WorkerTest", folder);

    URL[] classes = {folder.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      EngineTestKit.engine("junit-jupiter")
          .selectors(selectClass(loader.loadClass("WorkerTest")))
          .execute()
          .testEvents()
          .assertStatistics(tests -> tests.started(2).succeeded(2));
    }
  }
}
