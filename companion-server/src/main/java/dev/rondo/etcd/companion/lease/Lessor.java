package dev.rondo.etcd.companion.lease;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.storage.Store;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages leases, the keys attached to them and, on the leader, their remaining time.
 *
 * <p>The replicated state consists of the leases with their keys and checkpoints. Only the applying
 * thread changes it, and it does not depend on a clock. Time is counted only on the leader: {@link
 * #becomeLeader} starts the countdown of all leases and {@link #resign} stops it, on any thread.
 * The leader periodically calls {@link #expired} and proposes to revoke the leases that it returns.
 *
 * <p>Every method that is not restricted to the applying thread is safe for use by many threads.
 * {@link #exists}, {@link #renew} and {@link #times} never wait for grants or revokes.
 */
public final class Lessor {
  /** The maximum TTL in seconds, as in etcd. */
  public static final long MAX_TTL_SECONDS = 9_000_000_000L;

  /** How often etcd checkpoints the remaining time of a long lease. */
  public static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(5);

  /** How long etcd waits for the revoke of an expired lease before it requests it again. */
  public static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

  private final LongSupplier nanoTime;
  private final long minTtlSeconds;
  private final long checkpointInterval;
  private final long retryInterval;

  // Changed by the applying thread, with the lock held if the clock changes as well; replaced by
  // load.
  private volatile Map<Long, ReplicatedLease> leases = new ConcurrentHashMap<>();
  private final Map<ByteString, ReplicatedLease> leaseOfKey =
      new HashMap<>(); // for the applying thread

  // Changed with the lock held; null unless this member is the leader.
  private volatile @Nullable LeaderClock clock;

  /**
   * Creates a lessor without leases, on a member that is not the leader.
   *
   * @param nanoTime a clock that never goes back, such as {@link System#nanoTime}
   * @param minTtlSeconds the minimum TTL, the same on every member: see {@link #minTtlSeconds}
   * @param checkpointInterval how often to checkpoint the remaining time of leases whose TTL is
   *     longer than this
   * @param retryInterval how long {@link #expired} waits before it returns the same lease again
   */
  public Lessor(
      LongSupplier nanoTime,
      long minTtlSeconds,
      Duration checkpointInterval,
      Duration retryInterval) {
    this.nanoTime = nanoTime;
    this.minTtlSeconds = minTtlSeconds;
    this.checkpointInterval = checkpointInterval.toNanos();
    this.retryInterval = retryInterval.toNanos();
  }

  /**
   * Returns the minimum TTL in seconds, as in etcd: one and a half election timeouts, rounded up.
   */
  public static long minTtlSeconds(Duration electionTimeout) {
    long nanos = electionTimeout.toNanos() / 2 * 3;
    return -Math.floorDiv(-nanos, TimeUnit.SECONDS.toNanos(1));
  }

  /**
   * Grants a lease. Called only by the applying thread.
   *
   * @param ttlSeconds the requested TTL, which may be negative
   * @return the granted TTL in seconds
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException LEASE_NOT_FOUND for the id 0,
   *     LEASE_TTL_TOO_LARGE, LEASE_EXISTS
   */
  public synchronized long grant(long id, long ttlSeconds) {
    if (id == 0) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    if (ttlSeconds > MAX_TTL_SECONDS) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    if (leases.containsKey(id)) {
      throw EtcdError.LEASE_EXISTS.exception();
    }
    var lease = new ReplicatedLease(id, Math.max(ttlSeconds, minTtlSeconds), 0);
    if (clock != null) {
      clock.start(lease);
    }
    leases.put(id, lease);
    return lease.grantedSeconds();
  }

  /**
   * Removes a lease. Called only by the applying thread.
   *
   * @return its keys in ascending order, which the caller deletes
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException LEASE_NOT_FOUND
   */
  public synchronized List<ByteString> revoke(long id) {
    var lease = require(id);
    leases.remove(id);
    if (clock != null) {
      clock.stop(id);
    }
    List<ByteString> keys = lease.keys();
    keys.forEach(leaseOfKey::remove);
    return keys;
  }

  /**
   * Attaches a key to a lease, and detaches it from its previous one. Called only by the applying
   * thread.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException LEASE_NOT_FOUND; the key then stays
   *     attached to its previous lease
   */
  public void attach(long id, ByteString key) {
    var lease = require(id);
    var former = leaseOfKey.put(key, lease);
    lease.attach(key);
    if (former != null && former != lease) {
      former.detach(key);
    }
  }

  /** Detaches a key from a lease if it is attached to it. Called only by the applying thread. */
  public void detach(long id, ByteString key) {
    var lease = leases.get(id);
    if (lease != null && leaseOfKey.remove(key, lease)) {
      lease.detach(key);
    }
  }

  /**
   * Stores the remaining time of a lease for the next leader; 0 stands for the full TTL. Has no
   * effect if the lease does not exist. Called only by the applying thread.
   */
  public synchronized void checkpoint(long id, long remainingSeconds) {
    var lease = leases.get(id);
    if (lease != null) {
      lease.checkpoint(remainingSeconds);
    }
  }

  /** Returns whether a lease was granted and is not revoked, even if it has expired. */
  public boolean exists(long id) {
    return leases.containsKey(id);
  }

  /** Returns the keys of a lease in ascending order; none if the lease does not exist. */
  public List<ByteString> keys(long id) {
    var lease = leases.get(id);
    return lease == null ? List.of() : lease.keys();
  }

  /**
   * Returns whether the remaining time of a lease is stored. If so, reset its checkpoint to 0
   * through the log before you renew the lease. Otherwise the next leader would give it too little
   * time.
   */
  public boolean hasCheckpoint(long id) {
    var lease = leases.get(id);
    return lease != null && lease.checkpoint() > 0;
  }

  /**
   * Returns the ids of all leases. On the leader, the lease that expires first comes first, as in
   * etcd. On other members, where etcd has no order, they are sorted.
   */
  public List<Long> ids() {
    var leading = clock;
    return leading != null ? leading.ids() : leases.keySet().stream().sorted().toList();
  }

  /** Returns the number of leases. */
  public int count() {
    return leases.size();
  }

  /**
   * Starts the countdown of all leases. Each gets the time in its checkpoint, or else its full TTL,
   * plus the extension, so that a change of leader never shortens a lease. If there are many
   * leases, some get more time, so that they do not all expire together. Call this when everything
   * that earlier leaders have committed is applied.
   */
  public synchronized void becomeLeader(Duration extension) {
    var started = new LeaderClock(nanoTime, checkpointInterval, retryInterval);
    started.startAll(leases.values(), extension.toNanos());
    clock = started;
  }

  /** Stops the countdown of all leases. Has no effect if this member is not the leader. */
  public synchronized void resign() {
    clock = null;
  }

  /**
   * Renews a lease: it has its full TTL again from now on. See {@link #hasCheckpoint} for what to
   * do first.
   *
   * <p>An expired lease is not found, even though its keys exist until it is revoked. Etcd waits
   * for the revoke and then gives the same response. On a leader that was disconnected from its
   * peers, all leases expire. So, before it relies on LEASE_NOT_FOUND, the caller must confirm that
   * this member is still the leader.
   *
   * @return the TTL in seconds
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException LEASE_NOT_FOUND; NOT_LEADER, in which
   *     case the request belongs to the leader
   */
  public long renew(long id) {
    var leading = requireClock();
    var countdown = leading.find(id);
    boolean isRenewed = countdown != null && leading.renew(countdown);
    requireStill(leading);
    if (countdown == null || !isRenewed) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    return countdown.lease().grantedSeconds();
  }

  /**
   * The state of a lease.
   *
   * @param remainingSeconds rounded towards zero, as in etcd; for a lease that has expired and is
   *     not revoked yet, 0 at first and negative later
   * @param keys in ascending order
   */
  public record Times(long id, long grantedSeconds, long remainingSeconds, List<ByteString> keys) {}

  /**
   * Returns the remaining time and the keys of a lease; empty if the lease does not exist.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException NOT_LEADER, in which case the request
   *     belongs to the leader
   */
  public Optional<Times> times(long id) {
    var leading = requireClock();
    var times = Optional.ofNullable(leading.find(id)).map(Lessor::timesOf);
    requireStill(leading);
    return times;
  }

  private static Times timesOf(Countdown countdown) {
    var lease = countdown.lease();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(countdown.remaining());
    return new Times(lease.id(), lease.grantedSeconds(), seconds, lease.keys());
  }

  /**
   * Returns expired leases in the order in which they expired. A lease is returned again after the
   * retry interval if it is not revoked by then. Empty if this member is not the leader.
   */
  public List<Long> expired(int limit) {
    var leading = clock;
    return leading == null ? List.of() : leading.expired(limit);
  }

  /** The remaining time of a lease, rounded up. */
  public record Checkpoint(long id, long remainingSeconds) {}

  /**
   * Returns the remaining times that are due to be checkpointed. Each lease whose TTL is longer
   * than the checkpoint interval is checked once per interval. Empty if this member is not the
   * leader.
   */
  public List<Checkpoint> checkpointsDue(int limit) {
    var leading = clock;
    return leading == null ? List.of() : leading.checkpointsDue(limit);
  }

  /**
   * Returns a fixed copy of the leases and their checkpoints, which any thread may write. It does
   * not contain the keys of the leases, because each key names its lease. Called only by the
   * applying thread.
   */
  public Store.Saver save() {
    record Row(long id, long grantedSeconds, long checkpoint) {}
    List<Row> rows =
        leases.values().stream()
            .map(lease -> new Row(lease.id(), lease.grantedSeconds(), lease.checkpoint()))
            .toList();
    return to -> {
      var out = new DataOutputStream(to);
      out.writeInt(rows.size());
      for (Row row : rows) {
        out.writeLong(row.id);
        out.writeLong(row.grantedSeconds);
        out.writeLong(row.checkpoint);
      }
      out.flush();
    };
  }

  /**
   * Replaces all leases by saved ones, without their keys, which the caller attaches. Reads no
   * further than the saved data, and in small pieces. Afterwards, this member is not the leader.
   * Called only by the applying thread.
   */
  public void load(InputStream from) throws IOException {
    var in = new DataInputStream(from);
    Map<Long, ReplicatedLease> loaded = new ConcurrentHashMap<>();
    for (int rows = in.readInt(); rows > 0; rows--) {
      long id = in.readLong();
      loaded.put(id, new ReplicatedLease(id, in.readLong(), in.readLong()));
    }
    replace(loaded);
  }

  private synchronized void replace(Map<Long, ReplicatedLease> loaded) {
    clock = null;
    leases = loaded;
    leaseOfKey.clear();
  }

  private ReplicatedLease require(long id) {
    var lease = leases.get(id);
    if (lease == null) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    return lease;
  }

  private LeaderClock requireClock() {
    var leading = clock;
    if (leading == null) {
      throw EtcdError.NOT_LEADER.exception();
    }
    return leading;
  }

  /**
   * Fails if the leadership has ended since the clock was read, because the result may be wrong.
   */
  private void requireStill(LeaderClock leading) {
    if (clock != leading) {
      throw EtcdError.NOT_LEADER.exception();
    }
  }
}
