package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.internal.LockKeys;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once per client when a lock or a campaign waits for a key that is not a lock key. The
 * bridge waits for such a key as etcd's lock service does, because it may be the key of a holder
 * that has overwritten it without its lease. Use this class only on the {@link QueueContext#tasks}
 * executor.
 */
final class ForeignKeyWarning {
  private static final Logger log = LoggerFactory.getLogger(ForeignKeyWarning.class);

  /** Matches keys that are named after a generated lease ID, and so are not worth a read. */
  private static final Pattern USUAL_KEY = Pattern.compile("/r?-?[0-9a-f]{14,16}(-[^/]*)?$");

  private final QueueContext context;
  private boolean hasWarned;

  ForeignKeyWarning(QueueContext context) {
    this.context = context;
  }

  /** Checks the key that a caller is about to wait for. */
  void check(KeyRange queue, KeyValue awaited) {
    if (hasWarned || isLockKey(awaited) || USUAL_KEY.matcher(awaited.key().utf8()).find()) {
      return;
    }
    // The key comes from a keys-only read, in which etcd 3.7 omits the lease.
    var unused =
        context
            .kv()
            .get(awaited.key())
            .thenAccept(
                found -> found.filter(kv -> !isLockKey(kv)).ifPresent(kv -> warnOnce(queue)));
  }

  private static boolean isLockKey(KeyValue kv) {
    return LockKeys.afterLease(kv.key().utf8(), kv.lease().value()).isPresent();
  }

  private void warnOnce(KeyRange queue) {
    if (!hasWarned) {
      hasWarned = true;
      log.warn(
          "the lock or election at {} waits for the deletion of a key that is not a lock key, as"
              + " it does with jetcd. Choose a name that has no other keys under it, for example a"
              + " name that begins with locks/",
          queue);
    }
  }
}
