package dev.rondo.etcd.integration.messages;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.UserPassword;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice in "permission denied" as an operator does, by pasting it into a shell. */
@ParameterizedClass(name = "{index}")
@MethodSource("clusters")
class PermissionAdviceTest {
  private static final String GRANT = "etcdctl role grant-permission ROLE ";

  @Parameter Guarded guarded;

  static Stream<Guarded> clusters() {
    return EtcdBackend.processes().stream().map(Guarded::start);
  }

  @TestFactory
  List<DynamicTest> theCommandGrantsWhatWasMissing() {
    return List.of(
        needs(etcd -> etcd.kv().get("k"), "read k"),
        needs(etcd -> etcd.kv().delete(KeyRange.prefix("k/")), "write --prefix k/"),
        needs(etcd -> etcd.kv().get(KeyRange.interval("k1", "k5")), "read k1 k5"),
        needs(etcd -> etcd.kv().get(KeyRange.from("k")), "read --from-key k"),
        needs(etcd -> etcd.kv().get(KeyRange.all()), "read --prefix ''"),
        needs(etcd -> etcd.kv().putIfAbsent("k", "v"), "readwrite k"),
        needs(etcd -> etcd.namespace("tenant/").kv().put("k", "v"), "write tenant/k"),
        needs(
            etcd ->
                etcd.kv()
                    .txn(Txn.of(Op.get(KeyRange.prefix("k/")), Op.get("k/1"), Op.put("k/2", "v"))),
            "read --prefix k/; " + GRANT + "write k/2"),
        needs(
            etcd -> etcd.kv().watch(KeyRange.prefix("k/"), batch -> {}).close(),
            "read --prefix k/"),
        needs(
            etcd -> etcd.coordination().lock("k").acquire(ofSeconds(30)).close(),
            "readwrite --prefix k/"),
        needs(
            etcd -> etcd.coordination().readLock("k").acquire(ofSeconds(30)).close(),
            "readwrite --prefix k/"),
        needs(etcd -> etcd.kv().get("-k"), "read -- -k"),
        needs(etcd -> etcd.kv().get("it's $HOME; \"ü\"\n"), "read $'it\\x27s $HOME; \\\"ü\\\"\\n'"),
        needs(etcd -> etcd.kv().get(Bytes.of((byte) 0xfe, (byte) 1)), "read $'\\xfe\\x01'"));
  }

  private DynamicTest needs(Consumer<Etcd> use, String permission) {
    return DynamicTest.dynamicTest(
        permission,
        () -> {
          try (Etcd root = guarded.root();
              Etcd alice = guarded.alice()) {
            var denied = catchThrowableOfType(EtcdException.class, () -> use.accept(alice));
            assertThat(denied.reason())
                .endsWith("User \"alice\" needs a role with: " + GRANT + permission);

            root.auth().addRole("ROLE");
            try {
              root.auth().grantRole(Guarded.ALICE, "ROLE");
              paste(GRANT + permission);

              assertThatCode(() -> use.accept(alice)).doesNotThrowAnyException();
            } finally {
              root.auth().deleteRole("ROLE");
            }
          }
        });
  }

  private void paste(String command) {
    var etcdctl = EtcdBackend.any().etcdctl().program();
    var shell =
        List.of(
            "env",
            "PATH=" + etcdctl.getParent() + ":" + System.getenv("PATH"),
            "ETCDCTL_ENDPOINTS=" + guarded.cluster.endpoints().get(0),
            "ETCDCTL_USER=" + Guarded.ROOT + ":" + Guarded.ROOT_PASSWORD,
            "bash",
            "-e");
    var result = Command.end(shell, command);
    assertThat(result.code()).as(result.complaints()).isZero();
  }

  @Test
  void aDeniedLargeTransactionReportsTheSuppliedUserAndOnlyThreePermissions() {
    Op[] puts = IntStream.range(0, 100).mapToObj(i -> Op.put("k" + i, "v")).toArray(Op[]::new);
    var account = UserPassword.of(Guarded.ALICE, Guarded.ALICE_PASSWORD);

    try (Etcd alice = guarded.client().userFrom(() -> account).build()) {
      assertThatThrownBy(() -> alice.kv().txn(Txn.of(puts)))
          .hasMessageContainingAll("User \"alice\"", "write k2 (and 97 more)");
    }
  }
}
