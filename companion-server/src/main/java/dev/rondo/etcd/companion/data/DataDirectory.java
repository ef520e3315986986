package dev.rondo.etcd.companion.data;

import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.ReplicatedState;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * An open data directory. Closing its journal releases it.
 *
 * @param founders the ids of the members with which the cluster was created, in their order
 */
public record DataDirectory(List<Long> founders, Journal journal) {
  /** Ends the messages about damaged or missing files. */
  static final String DAMAGE_ADVICE =
      "; restore the directory from a backup, or use a new directory";

  /**
   * Restores the state that a disk has, and raises its format to the newest. If it has no entry, as
   * after a first start that failed, stores the state of a new cluster first.
   *
   * @param newFounders the members of a new cluster; a stored one must have had as many
   * @param state the state of a new cluster, which the stored one replaces
   * @throws IllegalStateException with the reason if the disk cannot be used; it is closed then
   */
  public static DataDirectory open(
      Disk disk, List<Long> newFounders, ReplicatedState state, JournalSettings settings) {
    try {
      if (disk.names().contains(IdentityFile.NAME) && isUnused(disk)) {
        undoCreation(disk);
      }
      if (!disk.names().contains(IdentityFile.NAME)) {
        create(disk, newFounders, state);
      }
      var identity = IdentityFile.read(disk);
      var founders = identity.founders();
      if (founders.size() != newFounders.size()) {
        throw new IOException(
            "it was created for "
                + founders.size()
                + (founders.size() == 1 ? " member" : " members")
                + ", not for "
                + newFounders.size()
                + "; start with the original number of members, or use another directory");
      }
      var end = JournalReader.restore(disk, state, identity.entries());
      disk.forceNames(); // the snapshot's name, in case its writer was killed before it did so
      JournalSegment.deleteCovered(end.snapshotIndex(), disk);
      AtomicFile.cleanUp(disk);
      return new DataDirectory(founders, new DiskJournal(disk, settings, founders, end));
    } catch (IOException | RuntimeException e) {
      closeAfter(e, disk);
      throw refusal(disk.toString(), e);
    } catch (Error e) {
      closeAfter(e, disk);
      throw e;
    }
  }

  /** Returns whether no entry was ever committed, so that no client has seen this cluster. */
  private static boolean isUnused(Disk disk) throws IOException {
    return IdentityFile.read(disk).entries() == 0
        && JournalSegment.all(disk).equals(List.of(JournalSegment.FIRST))
        && JournalSegment.FIRST.hasNoEntry(disk)
        && SnapshotFile.index(disk) == 0;
  }

  /** Leaves what an interrupted creation leaves. */
  private static void undoCreation(Disk disk) throws IOException {
    JournalSegment.FIRST.open(disk, 0).close();
    disk.delete(IdentityFile.NAME);
    disk.forceNames();
  }

  /** Writes the identity last, so that the next start repeats a creation that was interrupted. */
  private static void create(Disk disk, List<Long> founders, ReplicatedState state)
      throws IOException {
    if (hasData(disk)) {
      throw new NoSuchFileException(IdentityFile.NAME);
    }
    JournalSegment.FIRST.open(disk, 0).close();
    try (var empty = new StateSnapshot(0, 0, state.prepare())) {
      SnapshotFile.write(disk, empty);
    }
    new IdentityFile(founders, 0).write(disk);
  }

  private static boolean hasData(Disk disk) throws IOException {
    var segments = JournalSegment.all(disk);
    return segments.equals(List.of(JournalSegment.FIRST))
        ? disk.size(JournalSegment.FIRST.name()) > 0
        : !segments.isEmpty() || disk.names().contains(SnapshotFile.NAME);
  }

  private static void closeAfter(Throwable failure, Disk disk) {
    try {
      disk.close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  static IllegalStateException refusal(String directory, Exception cause) {
    var reason = cause.getMessage(); // of the two below, only the name of a file
    if (cause instanceof NoSuchFileException) {
      reason += " is missing" + DAMAGE_ADVICE;
    } else if (cause instanceof AccessDeniedException) {
      reason += " (Permission denied)";
    }
    return new IllegalStateException(
        "cannot use the data directory " + directory + ": " + reason, cause);
  }
}
