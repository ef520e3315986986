package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a counter tells a restore from a change that the application has made. */
class RestoredCounterTest {
  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final KvClient kv = KvClient.over(cluster.connect());
  private final Counter ours = CoordinationClient.over(cluster.connect()).counter("orders");
  private final Counter theirs = CoordinationClient.over(cluster.connect()).counter("orders");

  @AfterEach
  void close() {
    cluster.close();
  }

  private void compact() {
    kv.compact(kv.put("other", "").header().revision());
  }

  /** Restores a backup, and lets the clients connect again. */
  private void restore(ConsensusModel.Backup backup) {
    cluster.restore(backup);
    cluster.advance(Duration.ofSeconds(10));
  }

  private static void assertRefused(ThrowingCallable call) {
    EtcdException refusal = catchThrowableOfType(EtcdException.class, call);
    assertThat(refusal).hasMessageContaining("Set its key to a number above all IDs");
    assertThat(refusal.code()).isEqualTo(Code.DATA_LOSS);
    assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void addKeepsAnotherClientsUpdateAtARevisionReusedAfterARestore() {
    ConsensusModel.Backup empty = cluster.consensus().backup();
    ours.add(1);

    cluster.restore(empty);
    theirs.add(100);

    assertThat(ours.add(1)).isEqualTo(101);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesUntilTheCounterIsRaised(boolean isKeyInBackup) {
    if (isKeyInBackup) {
      ours.next();
    }
    ConsensusModel.Backup backup = cluster.consensus().backup();
    ours.add(20);

    restore(backup);

    assertRefused(ours::next);
    assertRefused(ours::next);
    assertRefused(() -> ours.next(1_000));
    assertRefused(() -> ours.add(1));
    assertThat(ours.get()).isEqualTo(isKeyInBackup ? 1 : 0);
    kv.put("orders", "100");
    assertThat(ours.next()).isEqualTo(101);
  }

  @Test
  void theCounterItselfCanBeRaised() {
    ConsensusModel.Backup empty = cluster.consensus().backup();
    ours.add(20);
    restore(empty);

    ours.add(1_000);

    assertThat(ours.next()).isEqualTo(1_001);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesAlthoughANewProcessHasWrittenSinceTheRestore(boolean isCompacted) {
    ours.next();
    ConsensusModel.Backup backup = cluster.consensus().backup();
    ours.add(20);
    restore(backup);

    for (int i = 0; i < 5; i++) {
      theirs.next();
    }
    if (isCompacted) {
      compact();
    }

    assertRefused(ours::next);
  }

  @Test
  void aTotalThatGoesUpAndDownContinuesAfterARestore() {
    ours.add(5);
    ConsensusModel.Backup backup = cluster.consensus().backup();
    ours.add(20);
    ours.add(-1);

    restore(backup);

    assertThat(ours.add(1)).isEqualTo(6);
    assertRefused(ours::next);
    assertThat(ours.add(-2)).isEqualTo(4);
    theirs.add(100);
    assertThat(ours.next()).isEqualTo(105);
  }

  @Test
  void continuesFromANumberThatWasLoweredOnPurpose() {
    ours.add(20);
    theirs.add(-10);
    assertThat(ours.next()).isEqualTo(11);

    ours.add(-5);
    compact();
    assertThat(ours.next()).isEqualTo(7);

    kv.delete("orders");
    assertThat(ours.next()).isEqualTo(1);
  }

  @Test
  void nextRefusesALowerNumberThatACompactionLeavesUnexplained() {
    ours.add(20);
    theirs.add(-10);
    compact();

    assertRefused(ours::next);
  }

  @Test
  void addRefusesIfTheRestoreHasRemovedTheKeyAndItsHistory() {
    ConsensusModel.Backup empty = cluster.consensus().backup();
    ours.add(20);
    restore(empty);
    kv.put("other", "");
    kv.put("other", "");
    compact();

    assertRefused(() -> ours.add(1));
  }

  @Test
  void addContinuesFromALowerNumberAfterACompaction() {
    ours.add(20);
    theirs.add(-10);
    compact();

    assertThat(ours.add(1)).isEqualTo(11);
  }

  @Test
  void aCounterWhoseLeaseHasEndedStartsAgainAfterACompaction() {
    LeaseClient leases = LeaseClient.over(cluster.connect());
    LeaseId lease = leases.grant(Duration.ofMinutes(1)).id();
    kv.put("orders", "20", put -> put.lease(lease));
    ours.next();

    leases.revoke(lease);
    compact();

    assertThat(ours.next()).isEqualTo(1);
  }
}
