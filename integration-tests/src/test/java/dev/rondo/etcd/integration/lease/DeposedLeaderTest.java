package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.fault.Fault.HUNG_DISK;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests locks while the leader's disk hangs. Before 3.4.31 and 3.5.13, such a leader goes on
 * confirming renewals that its successor never hears of.
 */
@FullRun.Scenarios
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("backends")
class DeposedLeaderTest {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Parameter @AutoClose FaultRig rig;
  private EtcdMember leader;
  private Etcd rival;

  static Stream<FaultRig> backends() {
    return EtcdBackend.ofVersions("before 3.5", version -> !version.isAtLeast(3, 5)).stream()
        .map(FaultRig::new);
  }

  @BeforeEach
  void start() {
    rig.start(rig.members(HUNG_DISK));
    leader = rig.leader();
    rival = rig.connect(rig.others(leader));
  }

  @Test
  void aHolderThatReachesTheNewLeaderKeepsItsLock() {
    Etcd holder = rig.connect(leader);
    HeldLock held = holder.coordination().withTtl(TTL).lock("job").acquire(PATIENCE);
    holder.connection().replaceEndpoints(rig.cluster().endpoints());
    FaultRig.awaitConnected(holder);

    depose(holder);

    assertThat(rival.coordination().lock("job").tryAcquire(TTL.multipliedBy(2))).isEmpty();
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void aHolderThatReachesOnlyTheOldLeaderGivesUpItsLockBeforeARivalAcquiresIt() {
    // so that it stays connected, as behind a proxy that answers the probes
    Etcd holder =
        rig.connect(builder -> builder.liveness(ofMillis(100), Duration.ofMinutes(1)), leader);
    HeldLock held = holder.coordination().withTtl(TTL).lock("job").acquire(PATIENCE);

    depose(holder);
    rival.coordination().lock("job").acquire(PATIENCE);

    assertThat(held.isHeld()).isFalse();
  }

  private void depose(Etcd holder) {
    // A leader confirms no renewals if its store hangs too, so that has to be committed by now.
    Duration later = TTL.minusMillis(500);
    await().until(() -> holder.leases().keptLeases().get(0).remaining().compareTo(later) < 0);
    rig.begin(HUNG_DISK, leader);
    var unused = rival.kv().async().put("needs", "a sync");
    rig.cluster().awaitLeaderOtherThan(leader);
  }
}
