package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.api.internal.LockKeys;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes lock keys among the records of typed views, and warns once per connection about keys
 * that could be either. A record may be named after its lease too, as service registrations often
 * are, so that alone does not make a key a lock key. Thread-safe.
 */
public final class LockKeyFilter {
  private static final Logger log = LoggerFactory.getLogger(LockKeyFilter.class);

  /** What follows the lease ID in Rondo's lock keys: a number, and optionally a holder name. */
  private static final String NUMBER = "-[1-9][0-9]{17}(@[^/]+)?";

  private static final Pattern RONDO_SUFFIX = Pattern.compile(NUMBER);
  private static final Pattern RONDO_KEY = Pattern.compile("/r?-?[0-9a-f]{1,16}" + NUMBER + "$");

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Returns whether Rondo has created this key for a lock, a semaphore or an election. */
  static boolean isLockKey(KeyValue kv) {
    return RONDO_SUFFIX.matcher(afterLease(kv)).matches();
  }

  /** Returns whether a key has the form of a Go client's lock key. */
  static boolean looksLikeLockKey(KeyValue kv) {
    return kv.value().isEmpty() && afterLease(kv).isEmpty();
  }

  /** Returns what follows the lease ID, or a slash if the key is not named after its lease. */
  private static String afterLease(KeyValue kv) {
    return kv.lease().isNone()
        ? "/"
        : LockKeys.afterLease(kv.key().utf8(), kv.lease().value()).orElse("/");
  }

  /** Warns if a key that is being decoded may be a lock key. */
  void checkValue(KeyValue kv, Bytes prefix, boolean isUndecodable) {
    if (!hasWarned.get() && (isUndecodable || kv.value().isEmpty()) && afterLease(kv).isEmpty()) {
      warnOnce(prefix);
    }
  }

  /** Warns if a deleted key, whose lease is unknown, may have been a lock key. */
  void checkDelete(Bytes key, Bytes prefix) {
    if (!hasWarned.get() && RONDO_KEY.matcher(key.utf8()).find()) {
      warnOnce(prefix);
    }
  }

  private void warnOnce(Bytes prefix) {
    if (hasWarned.compareAndSet(false, true)) {
      log.warn(
          "the typed view of {} has found a key that looks like the key of a lock or an election,"
              + " and may treat it as a record. Keep locks and elections outside the view's prefix,"
              + " for example under locks/",
          KeyText.of(prefix));
    }
  }
}
