package dev.rondo.etcd.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the requests that etcd 3.5.16 lets pass without a permission. The companion refuses them,
 * as newer etcds do.
 */
@Timeout(120)
class PermissionGapsTest {
  private static final String DENIED = "etcdserver: permission denied";

  /** Alice may read and write {@code a}, and write {@code inbox}. */
  private static final Program PREPARATION =
      Program.parse(
          """
      LeaseGrant ID: 1 TTL: 600
      Put key: "secret" value: "1" lease: 1
      UserAdd name: "root" password: "root"
      UserGrantRole user: "root" role: "root"
      UserAdd name: "alice" password: "1"
      RoleAdd name: "r"
      RoleGrantPermission name: "r" perm { permType: READWRITE key: "a" }
      RoleGrantPermission name: "r" perm { permType: WRITE key: "inbox" }
      UserGrantRole user: "alice" role: "r"
      AuthEnable
      Authenticate name: "alice" password: "1"
      """);

  private static final Program FORBIDDEN =
      Program.parse(
          """
      alice: Txn success { request_txn { success { request_put { key: "secret" } } } }
      alice: Txn success { request_txn { success { request_range { key: "secret" } } } }
      alice: Txn success { request_txn { compare { key: "secret" } } }
      alice: Txn failure { request_txn { failure { request_txn { success { request_delete_range { key: "secret" } } } } } }
      alice: Txn success { request_put { key: "inbox" prev_kv: true } }
      alice: Txn success { request_put { key: "a" lease: 1 } }
      alice: Watch create_request { key: "a" range_end: "\\000" }
      """);

  static List<EtcdBackend> backends() {
    return EtcdBackend.companionAnd("3.7");
  }

  @ParameterizedTest
  @MethodSource("backends")
  void deniesRequestsForKeysOutsideTheUsersPermissions(EtcdBackend backend) {
    try (var side = Side.start(backend, 1)) {
      PREPARATION.steps().forEach(side::take);

      assertThat(FORBIDDEN.steps())
          .allSatisfy(step -> assertThat(side.take(step).toString()).contains(DENIED));
      assertThat(
              side.take(
                  ProgramStep.parse(
                      "alice: Txn success { request_txn { success { request_put { key: \"a\" } } } }")))
          .isInstanceOf(ServerAnswer.AnswerGiven.class);
    }
  }
}
