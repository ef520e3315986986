package dev.rondo.etcd.companion.consensus.ratis;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** The newest entries of a member's log, by Ratis' indexes. Safe for use by many threads. */
final class LogEntries {
  private static final long MIN_BYTES = 2 << 20;
  private static final long MAX_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  // All guarded by this.
  private final NavigableMap<Long, LogEntryProto> entries = new TreeMap<>();
  private @Nullable TermIndex base;
  private long bytes;

  /** Returns the entry before the first one; null if none was ever dropped. */
  synchronized @Nullable TermIndex base() {
    return base;
  }

  synchronized long firstIndex() {
    return base == null ? 0 : base.getIndex() + 1;
  }

  synchronized long nextIndex() {
    return firstIndex() + entries.size();
  }

  synchronized @Nullable LogEntryProto get(long index) {
    return entries.get(index);
  }

  /** Returns the term and index of an entry or of the {@link #base}; null for any other index. */
  synchronized @Nullable TermIndex termIndex(long index) {
    var entry = entries.get(index);
    if (entry != null) {
      return TermIndex.valueOf(entry);
    }
    return index == firstIndex() - 1 ? base : null;
  }

  synchronized @Nullable TermIndex last() {
    return termIndex(nextIndex() - 1);
  }

  /** Returns the entries that exist from {@code from} up to, but not including, {@code to}. */
  synchronized List<LogEntryProto> between(long from, long to) {
    return List.copyOf(entries.subMap(from, to).values());
  }

  /** Consecutive entries, and the one before them unless they begin the log. */
  record LogTail(@Nullable TermIndex previous, List<LogEntryProto> entries) {}

  /** Returns at most {@code limit} entries from an index on; null if they were dropped. */
  synchronized @Nullable LogTail tail(long from, int limit) {
    long first = Math.min(from, nextIndex());
    return first < firstIndex()
        ? null
        : new LogTail(termIndex(first - 1), between(first, first + limit));
  }

  /** Adds an entry unless it is known. It replaces one of another term, and all after that. */
  synchronized void add(LogEntryProto entry) {
    long index = entry.getIndex();
    var known = entries.get(index);
    if (index < firstIndex() || (known != null && known.getTerm() == entry.getTerm())) {
      return;
    }
    if (index > nextIndex()) {
      throw new IllegalStateException(
          "internal error: Raft log entry "
              + index
              + " does not follow "
              + last()
              + RatisInternals.FAULT_ADVICE);
    }
    while (nextIndex() > index) {
      bytes -= entries.pollLastEntry().getValue().getSerializedSize();
    }
    entries.put(index, entry);
    bytes += entry.getSerializedSize();
  }

  /**
   * Drops the oldest applied entries while there are too many, or while they are too large.
   *
   * @param kept how many applied entries stay, if their size is within the bounds
   */
  synchronized void trim(long applied, int kept) {
    while ((bytes > MAX_BYTES && firstIndex() <= applied)
        || (bytes > MIN_BYTES && firstIndex() <= applied - kept)) {
      var oldest = entries.pollFirstEntry().getValue();
      bytes -= oldest.getSerializedSize();
      base = TermIndex.valueOf(oldest);
    }
  }

  /** Drops all entries. The next one follows a snapshot that ends at {@code last}. */
  synchronized void continueAfter(TermIndex last) {
    entries.clear();
    bytes = 0;
    base = last;
  }
}
