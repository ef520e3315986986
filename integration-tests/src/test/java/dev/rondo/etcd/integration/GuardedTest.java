package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GuardedTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void aFollowerThatLagsBehindTheLoginReportsItsStatus(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3).partitionable())) {
      EtcdMember follower = guarded.cluster.followers().get(1); // not m0, which issues the token
      long id = follower.id();

      follower.delayPeers(Duration.ofMillis(400));

      assertThat(follower.id()).isEqualTo(id);
    }
  }
}
