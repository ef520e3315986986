package dev.rondo.etcd.companion.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.Journal.CommittedEntry;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import dev.rondo.etcd.companion.consensus.ratis.Ledger;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Uses a data directory as a member does. Each entry is its own index. */
final class JournaledLedger implements AutoCloseable {
  final Ledger ledger = new Ledger();
  final Journal journal;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  JournaledLedger(Disk disk) {
    journal =
        DataDirectory.open(disk, List.of(1L), ledger, new JournalSettings(true, 10, failures::add))
            .journal();
  }

  /** Returns how many entries a disk has, and checks that they are right and that more fit. */
  static int restoredEntries(Disk disk) throws IOException {
    int size;
    try (var restored = new JournaledLedger(disk)) {
      size = restored.size();
      restored.commit(1);
    }
    try (var again = new JournaledLedger(disk)) {
      assertThat(again.ledger.entries())
          .isEqualTo(IntStream.rangeClosed(1, size + 1).mapToObj(Integer::toString).toList());
      assertThat(again.ledger.gap()).isNull();
    }
    return size;
  }

  int size() {
    return ledger.entries().size();
  }

  /** Keeps and applies entries that were committed together. */
  void commit(int count) throws IOException {
    long last = (long) size() + count;
    for (long index = size() + 1L; index <= last; index++) {
      journal.keep(
          index,
          from -> LongStream.rangeClosed(from, last).mapToObj(JournaledLedger::entry).toList());
      ledger.apply(index, 1, entry(index).data());
    }
  }

  private static CommittedEntry entry(long index) {
    return new CommittedEntry(index, 1, ByteString.copyFromUtf8(Long.toString(index)));
  }

  StateSnapshot snapshot() {
    return new StateSnapshot(size(), 1, ledger.prepare());
  }

  CompletableFuture<Void> save() {
    return journal.save(snapshot());
  }

  @Override
  public void close() {
    journal.close();
    assertThat(failures).isEmpty();
  }
}
