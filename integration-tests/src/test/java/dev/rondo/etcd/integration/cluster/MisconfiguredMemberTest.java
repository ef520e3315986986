package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Walks through the case for learners in the announcement of etcd 3.4: a member is added with a
 * wrong URL. On real etcd only, because the companion counts a new voter once it has started.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class MisconfiguredMemberTest {
  private static final URI WRONG = URI.create("http://127.0.0.1:1");

  @Parameter EtcdBackend backend;

  /** Starts a cluster that just has a quorum: one member, or two of three. */
  private EtcdCluster withoutSpareMembers(int members) {
    return backend.cluster().members(members).flag("--strict-reconfig-check=false").start();
  }

  private static void loseOneOfThree(EtcdCluster cluster) {
    if (cluster.members().size() == 3) {
      cluster.followers().get(0).kill();
    }
  }

  private static Etcd connect(EtcdCluster cluster) {
    return Etcd.builder()
        .endpoints(cluster.members().stream().map(EtcdMember::endpoint).toList())
        .calls(call -> call.timeout(Duration.ofSeconds(4)))
        .build();
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {1, 3})
  void aMisconfiguredVoterBreaksTheQuorumAndCannotBeRemoved(int members) {
    try (EtcdCluster cluster = withoutSpareMembers(members);
        Etcd etcd = connect(cluster)) {
      MemberId added = etcd.cluster().add(WRONG).member().id();
      loseOneOfThree(cluster);

      KvClient kv = etcd.kv();
      assertThat(catchThrowableOfType(EtcdException.class, () -> kv.put("key", "value")))
          .isNotNull();
      assertThat(catchThrowableOfType(EtcdException.class, () -> etcd.cluster().remove(added)))
          .isNotNull();
    }
  }

  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {1, 3})
  void aMisconfiguredLearnerKeepsTheQuorumIntactAndCanBeRemoved(int members) {
    try (EtcdCluster cluster = withoutSpareMembers(members);
        Etcd etcd = connect(cluster)) {
      MemberId added = etcd.cluster().addLearner(WRONG).member().id();
      loseOneOfThree(cluster);

      etcd.kv().put("key", "value");

      assertThat(etcd.cluster().remove(added)).hasSize(members);
    }
  }
}
