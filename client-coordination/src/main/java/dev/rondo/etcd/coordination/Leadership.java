package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import java.util.Objects;

/**
 * The leadership in an {@link Election}: a lock with a value that others can read. Its {@link
 * #token} is larger than those of all earlier leaders. Closing it resigns.
 */
public final class Leadership extends HeldLock {
  Leadership(Recipes recipes, QueueKey key) {
    super(recipes, key);
  }

  /** Replaces the value that {@link Election#leader} returns. */
  public void proclaim(String value) {
    Objects.requireNonNull(value, "value");
    kv().with(call -> call.batching(false))
        .put(key().key(), Bytes.utf8(value), put -> put.lease(key().session().lease()));
  }
}
