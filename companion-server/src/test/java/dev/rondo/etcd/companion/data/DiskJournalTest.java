package dev.rondo.etcd.companion.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class DiskJournalTest {
  private static final long MB = 1 << 20;

  private final ForgetfulDisk disk = new ForgetfulDisk();

  private record PowerCut(ForgetfulDisk left, int acknowledged) {}

  @Test
  void aPowerCutAtAnyStepLosesNoAcknowledgedEntry() throws IOException {
    check(cutAtEachStep());
  }

  @ParameterizedTest
  @ValueSource(strings = {".journal", ".tmp", "."})
  void simulatedPowerCutsRevealAMissingFsync(String suffix) throws IOException {
    disk.ignoreForces(name -> name.endsWith(suffix));

    var cuts = cutAtEachStep();

    assertThatThrownBy(() -> check(cuts))
        .hasMessageFindingMatch("restored entries|is damaged|is missing");
  }

  /** Creates a directory, writes entries and snapshots, closes it, and does so again. */
  private List<PowerCut> cutAtEachStep() throws IOException {
    var cuts = new ArrayList<PowerCut>();
    var acknowledged = new AtomicInteger();
    var random = new Random(1);
    disk.afterEachChange(
        () -> {
          cuts.add(new PowerCut(disk.afterPowerCut(), acknowledged.get()));
          for (int i = 0; i < 20; i++) {
            cuts.add(new PowerCut(disk.afterPowerCut(random), acknowledged.get()));
          }
        });
    for (int start = 0; start < 2; start++) {
      try (var member = new JournaledLedger(disk)) {
        for (int round = 1; round <= 5; round++) {
          var earlier = member.snapshot();
          member.commit(round);
          acknowledged.set(member.size());
          if (round % 2 == 0) {
            member.journal.save(round == 2 ? earlier : member.snapshot()).join();
          }
        }
      }
    }
    return cuts;
  }

  private static void check(List<PowerCut> cuts) throws IOException {
    for (var cut : cuts) {
      assertThat(JournaledLedger.restoredEntries(cut.left))
          .as("restored entries")
          .isGreaterThanOrEqualTo(cut.acknowledged);
    }
  }

  @Test
  void entriesThatAreCommittedTogetherShareOneFsync() throws IOException {
    try (var member = new JournaledLedger(disk)) {
      int before = disk.forces();

      member.commit(100);

      assertThat(disk.forces()).isEqualTo(before + 1);
    }
  }

  @Test
  void persistsEntriesWhileASnapshotIsWrittenAndThenTakesTheNextSnapshot() throws IOException {
    try (var member = new JournaledLedger(disk)) {
      var release = new CompletableFuture<Void>();
      member.ledger.whileSaving = release::join;
      var saves = new ArrayList<CompletableFuture<Void>>();

      for (int i = 0; i < 3; i++) {
        member.commit(10);
        saves.add(member.save());
      }
      var meanwhile = disk.afterPowerCut();
      release.complete(null);
      saves.forEach(CompletableFuture::join);

      assertThat(JournaledLedger.restoredEntries(meanwhile)).isEqualTo(30);
      assertThat(JournalSegment.all(disk)).containsExactly(new JournalSegment(31));
    }
  }

  @Test
  void writesNothingAfterAWriteHasFailed() throws IOException {
    try (var member = new JournaledLedger(disk)) {
      member.commit(3);
      disk.fillUp(name -> true);
      assertThatThrownBy(() -> member.commit(1)).hasMessage("No space left on device");

      disk.fillUp(name -> false);

      assertThatThrownBy(() -> member.commit(1)).hasMessage("No space left on device");
    }
    assertThat(JournaledLedger.restoredEntries(disk)).isEqualTo(3);
  }

  @Test
  void aSnapshotIsDueByEntryCountOrByBytesRelativeToTheLastSnapshot() {
    var settings = new JournalSettings(true, 100, failure -> {});

    assertThat(settings.isSnapshotDue(99, 31 * MB, 0)).isFalse();
    assertThat(settings.isSnapshotDue(100, 1, 0)).isTrue();
    assertThat(settings.isSnapshotDue(1, 32 * MB, 0)).isTrue();
    assertThat(settings.isSnapshotDue(1, 99 * MB, 200 * MB)).isFalse();
    assertThat(settings.isSnapshotDue(1, 100 * MB, 200 * MB)).isTrue();
  }
}
