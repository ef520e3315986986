package dev.rondo.etcd.companion.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogEntriesTest {
  private final LogEntries entries = new LogEntries();

  @Test
  void aDuplicateEntryDoesNotTruncateTheLog() {
    fill(5, 0);

    entries.add(entry(1, 2, 0));

    assertThat(entries.last()).isEqualTo(TermIndex.valueOf(1, 4));
  }

  @Test
  void aConflictingEntryFromAnotherTermTruncatesTheLog() {
    fill(5, 0);

    entries.add(entry(2, 2, 0));

    assertThat(entries.last()).isEqualTo(TermIndex.valueOf(2, 2));
  }

  @ParameterizedTest
  @CsvSource({
    "10, 99, 0", // small ones all stay
    "100000, 99, 60", // by their number
    "1000000, 99, 67", // by their size
    "1000000, 9, 10" // but never before they are applied
  })
  void trimsTheOldestAppliedEntriesByCountOrSize(int size, long applied, long first) {
    fill(100, size);

    entries.trim(applied, 40);

    assertThat(entries.firstIndex()).isEqualTo(first);
    assertThat(entries.tail(first - 1, 1)).isNull();
    assertThat(entries.nextIndex()).isEqualTo(100);
  }

  private void fill(int count, int size) {
    var template = entry(1, 0, size).toBuilder();
    for (int index = 0; index < count; index++) {
      entries.add(template.setIndex(index).build());
    }
  }

  private static LogEntryProto entry(long term, long index, int size) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    entry
        .getStateMachineLogEntryBuilder()
        .setLogData(Message.valueOf("x".repeat(size)).getContent());
    return entry.build();
  }
}
