package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;

/**
 * The leadership in an {@link Election}: a lock with a value that others can read. Its {@link
 * #token} is the number of the term. Closing it resigns.
 */
public final class Leadership extends HeldLock {
  Leadership(Recipes recipes, QueueKey key) {
    super(recipes, key);
  }

  /** Replaces the value that {@link Election#leader} returns. */
  public void proclaim(String value) {
    kv().with(call -> call.batching(false))
        .put(key().key(), Bytes.utf8(value), put -> put.lease(key().session().lease()));
  }
}
