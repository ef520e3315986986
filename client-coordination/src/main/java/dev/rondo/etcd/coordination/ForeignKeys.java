package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers, for one connection, which queues are crowded with <em>foreign keys</em>: keys under a
 * lock's name that do not belong to its contenders. A finding only determines how the client reads
 * a queue, so an outdated finding costs time but cannot break mutual exclusion. Thread-safe.
 */
final class ForeignKeys {
  private static final Logger log = LoggerFactory.getLogger(ForeignKeys.class);

  private static final int MAX_FINDINGS = 1024;

  /** Limits the warnings of an application that has a lock for each of its records. */
  private static final int MAX_WARNINGS = 10;

  /** What the latest read of a queue has found. The last two findings make a queue crowded. */
  enum Finding {
    UNKNOWN,
    UNCROWDED,
    MANY_KEYS,
    LARGE_VALUES
  }

  // Both guarded by this. The findings are in the order of their last use.
  private final Map<Bytes, Finding> findings = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<KeyRange> warned = new HashSet<>();

  synchronized Finding of(Bytes queue) {
    return findings.getOrDefault(queue, Finding.UNKNOWN);
  }

  synchronized void record(Bytes queue, Finding finding) {
    findings.put(queue, finding);
    if (findings.size() > MAX_FINDINGS) {
      findings.remove(findings.keySet().iterator().next());
    }
  }

  /** Logs a warning, unless one has already been logged for this range. */
  void warnOnce(String operation, KeyRange keys) {
    if (isFirstWarning(keys)) {
      log.warn(
          "the {} at {} shares its prefix with other keys, which slow it down and block etcdctl"
              + " and Go clients. Rondo does not wait for those keys, so if they belong to another library's lock or election, both can be held at once. Choose a name that has no other keys under it, for example a"
              + " name that begins with locks/",
          operation,
          keys);
    }
  }

  private synchronized boolean isFirstWarning(KeyRange keys) {
    return warned.size() < MAX_WARNINGS && warned.add(keys);
  }
}
