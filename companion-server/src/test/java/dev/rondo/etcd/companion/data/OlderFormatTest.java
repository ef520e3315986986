package dev.rondo.etcd.companion.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.companion.consensus.ratis.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the step from format 1 to the newest, which differ in the identity file. */
final class OlderFormatTest {
  private static final String JOURNAL = JournalSegment.FIRST.name();
  private static final String IDENTITY = "format=1\nfounders=1\nchecksum=90f599e3\n";

  @Test
  void aPowerCutDuringTheUpgradeLosesNothingAndLeavesNoNewEntryInTheOldFormat() throws IOException {
    var disk = stoppedInFormat1(3);
    var cuts = powerCutsOf(disk);

    try (var member = new JournaledLedger(disk)) {
      member.commit(1);
    }

    assertThat(identity(disk)).contains("format=3");
    for (var cut : cuts) {
      int most = identity(cut).contains("format=1") ? 3 : 4;
      assertThat(JournaledLedger.restoredEntries(cut)).isBetween(3, most);
    }
  }

  @Test
  void aDirectoryThatIsRefusedKeepsItsFormat() throws IOException {
    var disk = stoppedInFormat1(3);

    assertThatThrownBy(() -> openForTwo(disk))
        .hasMessageEndingWith(
            "1 member, not for 2; start with the original number of members, or use another"
                + " directory");

    assertThat(identity(disk)).isEqualTo(IDENTITY);
  }

  @Test
  void aDirectoryWithoutEntriesIsRecreatedDespiteAPowerCutAtAnyStep() throws IOException {
    var disk = stoppedInFormat1(0);
    var cuts = powerCutsOf(disk);

    assertThat(openForTwo(disk)).containsExactly(7L, 8L);

    assertThat(cuts).allSatisfy(cut -> assertThat(openForTwo(cut)).containsExactly(7L, 8L));
  }

  /** In format 1, a clean stop appends an empty record. */
  private static ForgetfulDisk stoppedInFormat1(int entries) throws IOException {
    var disk = new ForgetfulDisk();
    try (var member = new JournaledLedger(disk)) {
      member.commit(entries);
    }
    try (var journal = disk.write(JOURNAL, disk.size(JOURNAL))) {
      journal.write(JournalRecord.encode(disk.size(JOURNAL), List.of()));
      journal.force();
    }
    disk.put(IdentityFile.NAME, IDENTITY.getBytes(US_ASCII));
    return disk;
  }

  private static List<ForgetfulDisk> powerCutsOf(ForgetfulDisk disk) {
    var cuts = new ArrayList<ForgetfulDisk>();
    var random = new Random(1);
    disk.afterEachChange(
        () -> {
          cuts.add(disk.afterPowerCut());
          for (int i = 0; i < 20; i++) {
            cuts.add(disk.afterPowerCut(random));
          }
        });
    return cuts;
  }

  private static List<Long> openForTwo(Disk disk) {
    var settings = new JournalSettings(true, 10, failure -> {});
    var directory = DataDirectory.open(disk, List.of(7L, 8L), new Ledger(), settings);
    directory.journal().close();
    return directory.founders();
  }

  private static String identity(ForgetfulDisk disk) throws IOException {
    return new String(disk.bytes(IdentityFile.NAME), US_ASCII);
  }
}
