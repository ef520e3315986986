package dev.rondo.etcd.integration.watch;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.testing.front.Haproxy;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a watch of keys that do not change survives routine events after a compaction. */
@Timeout(120)
class QuietWatchTest {
  private static final KeyRange QUIET = KeyRange.key("a/quiet");

  private final RecordedEvents heard = new RecordedEvents();

  /** Returns the back ends that report the progress of a watch that has had no event. */
  static List<EtcdBackend> backends() {
    EtcdVersion first = new EtcdVersion(3, 5, 13);
    return EtcdBackend.ofVersions("3.5.13 or newer", version -> version.compareTo(first) >= 0);
  }

  /** Returns the back ends that serve open streams while they shut down. 3.5.16 cuts them. */
  static List<EtcdBackend> draining() {
    return EtcdBackend.ofVersions("3.6 or newer", version -> version.isAtLeast(3, 6));
  }

  private static Revision writeElsewhere(Etcd etcd) {
    etcd.kv().put("a/other", "first");
    return etcd.kv().put("a/other", "second").header().revision();
  }

  private long resumes() {
    return heard.events().stream().filter(WatchEvent.Reconnected.class::isInstance).count();
  }

  private void assertResumes(Etcd etcd, long times) {
    await().until(() -> resumes() >= times || !heard.ends.isEmpty());
    etcd.kv().put("a/quiet", "changed");
    await().until(() -> !heard.changes().isEmpty() || !heard.ends.isEmpty());
    assertThat(heard.ends).isEmpty();
    assertThat(heard.told()).containsExactly("a/quiet=changed");
  }

  @ParameterizedTest
  @MethodSource("draining")
  void resumesAfterACompactionAndARollingRestartWithAuthentication(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3));
        Etcd alice = guarded.alice();
        Etcd root = guarded.root()) {
      alice.kv().watch(QUIET, heard);
      root.kv().compact(writeElsewhere(root));

      for (EtcdMember member : guarded.cluster.members()) {
        member.stop();
        member.restart();
        member.awaitReady();
      }

      assertResumes(root, 1);
    }
  }

  /** Caches and the waiters for a lock have such a watch, for which etcd withholds all progress. */
  @ParameterizedTest
  @MethodSource("draining")
  void resumesAfterACompactionAndATlsRestartAlongsideAFutureRevisionWatch(EtcdBackend backend) {
    try (Certificates certificates = Certificates.create();
        EtcdCluster cluster = backend.cluster().tls(certificates).start();
        Etcd etcd =
            Etcd.builder().endpoints(cluster.endpoints()).tls(trusting(certificates)).build()) {
      etcd.kv().watch(QUIET, heard);
      Revision head = writeElsewhere(etcd);
      RecordedEvents other = new RecordedEvents();
      etcd.kv().watch(QUIET, options -> options.startRevision(head.next()), other);
      etcd.kv().compact(head);

      cluster.member(0).stop();
      cluster.member(0).restart();
      cluster.member(0).awaitReady();

      assertResumes(etcd, 1);
      other.awaitChanges(1);
    }
  }

  @ParameterizedTest
  @MethodSource("backends")
  void resumesAfterACompactionAndACertificateChange(EtcdBackend backend) {
    try (Certificates certificates = Certificates.create();
        EtcdCluster cluster = backend.cluster().tls(certificates).start();
        Etcd etcd =
            Etcd.builder().endpoints(cluster.endpoints()).tls(trusting(certificates)).build()) {
      etcd.kv().watch(QUIET, heard);
      etcd.kv().compact(writeElsewhere(etcd));

      etcd.connection().replaceTls(trusting(certificates));

      assertResumes(etcd, 1);
    }
  }

  private static Tls trusting(Certificates certificates) {
    return Tls.builder().trust(certificates.ca()).build();
  }

  @ParameterizedTest
  @MethodSource("backends")
  void resumesAfterACompactionWhenAProxyClosesIdleStreams(EtcdBackend backend) {
    try (EtcdCluster cluster = backend.cluster().start();
        Haproxy proxy =
            Haproxy.start(cluster, options -> options.http2().idleTimeout(ofSeconds(2)));
        Etcd etcd = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      Watch watch = etcd.kv().watch(QUIET, heard);
      Revision head = writeElsewhere(etcd);

      await().until(() -> watch.revision().equals(head));
      etcd.kv().compact(head);

      assertResumes(etcd, resumes() + 1);
    }
  }
}
