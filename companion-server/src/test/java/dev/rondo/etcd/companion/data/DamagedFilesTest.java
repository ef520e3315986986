package dev.rondo.etcd.companion.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.CapturedLog;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot of two entries, and three records of one entry each. */
final class DamagedFilesTest {
  private static final String JOURNAL = "companion-0000000000000003.journal";
  private static final String RESTORE =
      "; restore the directory from a backup, or use a new directory";
  private static final String REFUSAL = "cannot use the data directory forgetful: ";
  private static final int RECORD = 33;

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final ForgetfulDisk closed = new ForgetfulDisk();
  private final ForgetfulDisk crashed;

  DamagedFilesTest() throws IOException {
    try (var member = new JournaledLedger(closed)) {
      member.commit(2);
      member.save().join();
      for (int i = 0; i < 3; i++) {
        member.commit(1);
      }
      crashed = closed.afterPowerCut();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4096})
  void repairsATruncatedOrZeroedJournalTailAfterACrash(int zeros) throws IOException {
    for (int length = 0; length <= 3 * RECORD; length++) {
      var disk = crashed.afterPowerCut();
      disk.put(JOURNAL, Arrays.copyOf(Arrays.copyOf(disk.bytes(JOURNAL), length), length + zeros));

      assertThat(JournaledLedger.restoredEntries(disk)).isEqualTo(2 + length / RECORD);
    }
    assertThat(log.text()).contains(JOURNAL + " in forgetful ends with an incomplete write of ");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4096})
  void rejectsATruncatedOrZeroedJournalTailAfterACleanStop(int zeros) throws IOException {
    for (int length = 0; length < 3 * RECORD; length++) {
      assertCutRefused(closed.afterPowerCut(), length, zeros);
    }
  }

  @Test
  void detectsLostEntriesFromBeforeACleanStopEvenAfterALaterCrash() throws IOException {
    try (var member = new JournaledLedger(closed)) {
      member.commit(1);

      assertCutRefused(closed.afterPowerCut(), 2 * RECORD, 0);
    }
  }

  @Test
  void detectsTheLossOfAlreadyRestoredEntriesAfterALaterCrash() throws IOException {
    try (var unused = new JournaledLedger(crashed)) {
      assertCutRefused(crashed.afterPowerCut(), 2 * RECORD, 0);
    }
  }

  private static void assertCutRefused(ForgetfulDisk disk, int length, int zeros)
      throws IOException {
    var bytes = Arrays.copyOf(Arrays.copyOf(disk.bytes(JOURNAL), length), length + zeros);
    disk.put(JOURNAL, bytes);

    assertThatThrownBy(() -> new JournaledLedger(disk))
        .hasMessage(
            REFUSAL
                + "%s is damaged at byte %d: the journal ends with entry %d, but should reach"
                + " entry 5"
                + RESTORE,
            JOURNAL,
            length / RECORD * RECORD,
            2 + length / RECORD);
    assertThat(disk.bytes(JOURNAL)).isEqualTo(bytes);
  }

  @Test
  void anyFlippedByteBeforeTheLastRecordIsRefused() throws IOException {
    for (int at = 0; at < 2 * RECORD; at++) {
      assertFlipRefused(crashed, JOURNAL, at, " is damaged at byte " + at / RECORD * RECORD);
    }
  }

  @Test
  void afterACleanStopAnyFlippedByteOfTheLastEntryIsRefusedToo() throws IOException {
    for (int at = 2 * RECORD; at < 3 * RECORD; at++) {
      assertFlipRefused(closed, JOURNAL, at, " is damaged at byte 66");
    }
  }

  @Test
  void anyFlippedByteOfTheSnapshotIsRefused() throws IOException {
    for (int at = 0; at < closed.size(SnapshotFile.NAME); at++) {
      assertFlipRefused(closed, SnapshotFile.NAME, at, " is damaged");
    }
  }

  @Test
  void rejectsDamageAtTheEndOfAnOlderSegment() throws IOException {
    crashed.put(new JournalSegment(6).name(), new byte[0]);

    assertFlipRefused(crashed, JOURNAL, 3 * RECORD - 1, " is damaged at byte 66");
  }

  private static void assertFlipRefused(ForgetfulDisk intact, String name, int at, String reason)
      throws IOException {
    var disk = intact.afterPowerCut();
    var bytes = disk.bytes(name);
    bytes[at] = (byte) ~bytes[at];
    disk.put(name, bytes);

    assertThatThrownBy(() -> new JournaledLedger(disk))
        .hasMessageStartingWith(REFUSAL + name + reason);
    assertThat(disk.bytes(name)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "companion.properties, companion.properties is missing",
    "companion.snapshot, companion.snapshot is missing",
    JOURNAL + ", entry 3 of the journal is missing"
  })
  void aMissingFileIsRefused(String name, String reason) throws IOException {
    closed.delete(name);

    assertThatThrownBy(() -> new JournaledLedger(closed)).hasMessage(REFUSAL + reason + RESTORE);
  }

  @Test
  void aGapBetweenSegmentsIsRefused() {
    closed.put(new JournalSegment(9).name(), new byte[0]);

    assertThatThrownBy(() -> new JournaledLedger(closed))
        .hasMessage(REFUSAL + "entry 6 of the journal is missing" + RESTORE);
  }

  @ParameterizedTest
  @CsvSource({
    "format=3, format=4, 'it has storage format 4, but this version of the companion reads only"
        + " formats 1 to 3; use a newer version of the companion'",
    "format=3, format=1, 'companion.properties is damaged" + RESTORE + "'",
    "founders=1, founders=2, 'companion.properties is damaged" + RESTORE + "'",
    "entries=5, entries=4, 'companion.properties is damaged" + RESTORE + "'"
  })
  void rejectsAnAlteredIdentityFileOrANewerFormat(String before, String after, String reason)
      throws IOException {
    var text = new String(closed.bytes(IdentityFile.NAME), UTF_8);
    closed.put(IdentityFile.NAME, text.replace(before, after).getBytes(UTF_8));

    assertThatThrownBy(() -> new JournaledLedger(closed)).hasMessage(REFUSAL + reason);
  }
}
