package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.lease.BoundKey.State.BOUND;
import static dev.rondo.etcd.lease.BoundKey.State.TAKEN;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.FaultSchedule;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/**
 * Somebody deletes the keys of locks and registrations again and again while members fail, and two
 * clients compare what they believe. Their leases outlive every fault, and so reveal nothing.
 */
@FullRun.Scenarios
@WithFaultRig
@Timeout(600)
class DeletedKeysUnderFaultsTest {
  private static final Duration TTL = Duration.ofMinutes(2);
  private static final Duration LONG_WAIT = ofSeconds(40);
  private static final ConditionFactory SOON =
      await().pollInterval(ofMillis(2)).pollInSameThread().atMost(LONG_WAIT);

  @Parameter @AutoClose FaultRig rig;

  private final Random random = new Random(1);
  private final List<Duration> overlaps = new ArrayList<>();
  private HeldLock held;
  private int locksTaken;
  private int namesTaken;

  @Test
  void theFormerOwnerAlwaysDetectsThatItsKeyWasDeleted() {
    rig.start(PARTITIONABLE);
    List<Etcd> rivals = List.of(rig.connect(), rig.connect());
    KvClient cleaner = patient(rivals.get(1).kv());
    List<Lock> locks =
        rivals.stream().map(etcd -> etcd.coordination().withTtl(TTL).lock("lock")).toList();
    List<SelfHealingLease> leases =
        rivals.stream()
            .map(etcd -> etcd.leases().with(call -> call.timeout(LONG_WAIT)).selfHealing(TTL))
            .toList();
    held = locks.get(0).acquire(LONG_WAIT);

    new FaultSchedule(rig, new Random(1))
        .run(
            ofSeconds(Lengths.of(13, 90)),
            List.of(() -> takeLockAway(locks, cleaner), () -> takeNameAway(leases, cleaner)));

    assertThat(overlaps).isNotEmpty();
    assertThat(namesTaken).isPositive();
    Collections.sort(overlaps);
    System.out.printf(
        "[figure] %s: %d names taken away; %d holders told by a watch, %d ms after the next one"
            + " had the lock (median), at most %d ms%n",
        rig,
        namesTaken,
        overlaps.size(),
        overlaps.get(overlaps.size() / 2).toMillis(),
        Collections.max(overlaps).toMillis());
  }

  private static KvClient patient(KvClient kv) {
    return kv.with(call -> call.timeout(LONG_WAIT).idempotent(true));
  }

  /** Records for how long both believed that they hold, if the former makes no call. */
  private void takeLockAway(List<Lock> locks, KvClient cleaner) {
    int round = ++locksTaken;
    HeldLock former = held;
    KvClient guarded = patient(former.kv());
    guarded.put("guarded", "in time");
    Sleep.of(ofMillis(random.nextInt(150))); // the work of the holder
    assertThat(former.isHeld()).as("no fault takes the lock away").isTrue();

    cleaner.get(KeyRange.prefix("lock/")).kvs().forEach(kv -> cleaner.delete(kv.key()));
    held = locks.get(round % 2).acquire(LONG_WAIT);

    long start = System.nanoTime();
    if (round % 3 == 1) {
      SOON.until(() -> !former.isHeld());
      overlaps.add(Duration.ofNanos(System.nanoTime() - start));
    } else if (round % 3 == 2) {
      assertThat(former.confirm()).isFalse();
    }
    assertThatThrownBy(() -> guarded.put("guarded", "late"))
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.GUARD_FAILED));
    assertThat(former.isHeld()).isFalse();
  }

  /** Deletes the key that both clients want, and waits until one of them has put it again. */
  private void takeNameAway(List<SelfHealingLease> rivals, KvClient cleaner) {
    rivals.forEach(lease -> lease.bind("name", "here"));
    awaitAgreement(rivals, cleaner);

    cleaner.delete("name");

    awaitAgreement(rivals, cleaner);
    namesTaken++;
  }

  private static void awaitAgreement(List<SelfHealingLease> rivals, KvClient kv) {
    SOON.pollInterval(ofMillis(20))
        .untilAsserted(
            () -> {
              Optional<KeyValue> stored = kv.get("name");
              assertThat(stored).isPresent();
              for (SelfHealingLease lease : rivals) {
                boolean isOwner = stored.orElseThrow().lease().equals(lease.id());
                assertThat(lease.keys().get(0).state()).isEqualTo(isOwner ? BOUND : TAKEN);
              }
            });
  }
}
