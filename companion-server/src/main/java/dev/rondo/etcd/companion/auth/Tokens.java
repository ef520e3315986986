package dev.rondo.etcd.companion.auth;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The tokens that one member knows. As in etcd, they are not stored, and each member lets a token
 * expire when no client has used it there for a while. Safe for use by many threads.
 */
final class Tokens {
  private record Holder(String user, long lastUse) {}

  private final long ttlNanos;
  private final LongSupplier nanoTime;

  // Both guarded by this.
  private final Map<SimpleToken, Holder> holders = new LinkedHashMap<>(); // longest unused first
  private long forgottenIndex;

  Tokens(Duration ttl, LongSupplier nanoTime) {
    this.ttlNanos = TimeUnit.NANOSECONDS.convert(ttl);
    this.nanoTime = nanoTime;
  }

  synchronized void add(SimpleToken token, String user) {
    expire();
    if (token.index() > forgottenIndex) {
      holders.put(token, new Holder(user, nanoTime.getAsLong()));
    }
  }

  /** Returns the user of a token, whose lifetime begins anew. */
  synchronized Optional<String> use(SimpleToken token) {
    expire();
    var user = Optional.ofNullable(holders.remove(token)).map(Holder::user);
    user.ifPresent(name -> holders.put(token, new Holder(name, nanoTime.getAsLong())));
    return user;
  }

  private void expire() {
    long now = nanoTime.getAsLong();
    var oldest = holders.values().iterator();
    while (oldest.hasNext() && now - oldest.next().lastUse() >= ttlNanos) {
      oldest.remove();
    }
  }

  synchronized void forget(String user) {
    holders.values().removeIf(holder -> holder.user().equals(user));
  }

  synchronized void forgetAll() {
    holders.clear();
  }

  /** Forgets all tokens, and ignores the logins up to {@code index} that are applied later. */
  synchronized void forgetThrough(long index) {
    forgottenIndex = Math.max(forgottenIndex, index);
    holders.clear();
  }
}
