package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.lease.LeaseStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease that is renewed as long as this process lives, and to which its locks belong. When the
 * lease is about to expire, all of them are lost at once, and stay lost.
 *
 * <p>By default, the recipes of a client share one session with a time to live of 10 seconds, which
 * is opened when it is needed and given up when it is idle. A session of your own has another time
 * to live, or separates parts of an application from each other:
 *
 * <pre>{@code
 * try (Session session = coordination.session(Duration.ofSeconds(30))) {
 *   Lock lock = coordination.with(session).lock("reports");
 * }
 * }</pre>
 */
public final class Session implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Session.class);

  private static final long NUMBERS = 1_000_000_000_000L; // of one session
  static final String LEASE_GONE = "etcd no longer has its lease";
  private static final String CLIENT_CLOSED = "the client was closed";

  private final Connection connection;
  private final KeptLease lease;
  private final Duration margin;
  private final TaskLoop tasks;
  private final LeftoverKeys leftovers;
  private final OutageWait releaseWait;

  /** Random, so that no key of the application looks like one of a lock. */
  private final long firstNumber;

  private final Map<Long, QueueKey> queueKeys = new HashMap<>(); // by number; used by tasks only
  private final AtomicReference<@Nullable String> endReason = new AtomicReference<>(); // the first
  private volatile boolean wasClosed; // by the application
  private boolean isCleanedUp; // used by tasks only

  /**
   * Creates a session.
   *
   * @param margin how long before the lease may expire the session ends
   * @param tasks runs one task at a time
   */
  Session(Connection connection, KeptLease lease, Duration margin, TaskLoop tasks) {
    Duration most = lease.ttl().dividedBy(3); // known only now: the server may have granted more
    if (margin.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "margin must be at most %s, a third of the granted TTL, but was %s"
              .formatted(DurationText.of(most), DurationText.of(margin)));
    }
    this.connection = connection;
    this.lease = lease;
    this.margin = margin;
    this.tasks = tasks;
    this.firstNumber = (100_000 + tasks.scheduler().uniqueId() % 900_000) * NUMBERS;
    this.leftovers =
        new LeftoverKeys(connection, lease, tasks, this::unusedNumber, this::leaveToCopy);
    this.releaseWait = OutageWait.onTimers(this::isOutage, tasks::after);
    lease.onNearExpiry(margin, this::leaseEnded);
    var unused = lease.whenLost().whenComplete((loss, closed) -> leaseEnded());
  }

  /** Returns the lease of this session. */
  public LeaseId lease() {
    return lease.id();
  }

  /**
   * Returns whether the session has time left. Once false, it stays false, even if the lease turns
   * out to be alive.
   */
  public boolean isAlive() {
    if (!isOver() && (!lease.isAlive() || lease.status().remaining().compareTo(margin) <= 0)) {
      leaseEnded();
    }
    return !isOver();
  }

  /**
   * Ends the session: revokes its lease, which releases everything that is held with it. Waits as
   * {@link KeptLease#close()} does. Closing it again has no effect.
   */
  @Override
  public void close() {
    wasClosed = true;
    endReason.compareAndSet(null, "it was closed");
    lease.close();
    tasks.execute(this::cleanUp);
  }

  /** Ends the session before its lease can expire, or because that no longer exists. */
  private void leaseEnded() {
    LeaseStatus status = lease.status();
    if (status.state() == LeaseState.LOST || status.state() == LeaseState.CLOSED) {
      end(status.state() == LeaseState.LOST ? LEASE_GONE : CLIENT_CLOSED);
      return;
    }
    String cause =
        connection
            .outageReason()
            .or(() -> status.reason().map(EtcdException::reason))
            .orElse("this process was paused, or etcd did not respond");
    end("its lease was not renewed in time: " + cause);
  }

  void end(String reason) {
    endReason.compareAndSet(null, reason);
    tasks.execute(this::cleanUp);
  }

  /** Returns why the session has ended; empty while it is alive. */
  Optional<String> endReason() {
    return isAlive() ? Optional.empty() : Optional.ofNullable(endReason.get());
  }

  private boolean isOver() {
    return endReason.get() != null;
  }

  /**
   * Notifies the holders, and revokes the lease once they have stopped. The lease may still be
   * alive, and other processes would wait for keys that nobody holds.
   */
  private void cleanUp() {
    if (isCleanedUp) {
      return;
    }
    isCleanedUp = true;
    leftovers.stop();
    CompletableFuture<?>[] stopped =
        List.copyOf(queueKeys.values()).stream()
            .map(QueueKey::lose)
            .toArray(CompletableFuture<?>[]::new);
    queueKeys.clear();
    var unused = CompletableFuture.allOf(stopped).thenCompose(none -> lease.closeAsync());
  }

  /**
   * Ends the session without revoking its lease, which a copy of this process uses as well. If both
   * renewed it, the keys of one that dies would stay for as long as the other one lives.
   */
  private void leaveToCopy() {
    if (!isOver()) {
      log.warn(
          "lease {} is also used by a copy of this process, so this process ends its session and"
              + " loses the session's locks. Take process images (CRaC, SnapStart, VM clones)"
              + " before the first lock is acquired",
          lease());
      List<QueueKey> own = List.copyOf(queueKeys.values());
      endReason.compareAndSet(null, "a copy of this process uses its lease");
      lease.release();
      own.forEach(QueueKey::loseAndRemove);
      cleanUp();
    }
  }

  /** Returns whether a lock is held or waited for. */
  boolean hasContenders() {
    return queueKeys.values().stream().anyMatch(key -> !key.isRemoved());
  }

  /**
   * Ends a session without contenders. The lease is left to expire, because a copy of this process
   * may use it. It is revoked only if it may still have a key, for which others would wait.
   */
  void endIdle() {
    if (!isOver() && queueKeys.isEmpty()) {
      lease.release();
    }
    end("it was idle");
  }

  Duration ttl() {
    return lease.ttl();
  }

  boolean hasEndedWithClient() {
    return CLIENT_CLOSED.equals(endReason.get());
  }

  boolean wasClosed() {
    return wasClosed;
  }

  OutageWait releaseWait() {
    return releaseWait;
  }

  private boolean isOutage() {
    return connection.endpoints().stream()
        .noneMatch(status -> status.state() == EndpointStatus.State.CONNECTED);
  }

  boolean isOf(Connection other) {
    return connection.equals(other);
  }

  /** Checks what can be checked before a lease is granted. */
  static void check(Duration ttl, Duration margin) {
    Recipes.checkTtl(ttl);
    if (Objects.requireNonNull(margin, "margin").isNegative()) {
      throw new IllegalArgumentException(
          "margin must not be negative, but was " + DurationText.of(margin));
    }
  }

  /** Returns the default margin: a tenth of the time to live. */
  static Duration margin(Duration ttl) {
    return Objects.requireNonNull(ttl, "ttl").dividedBy(10);
  }

  /** Returns this session, or a failure if it has ended. */
  CompletableFuture<Session> whenOpen() {
    return isAlive()
        ? CompletableFuture.completedFuture(this)
        : CompletableFuture.failedFuture(
            EtcdException.of(
                Code.CLOSED,
                WriteOutcome.NOT_APPLIED,
                "session",
                "the session has ended. Open a new session",
                null));
  }

  /** Returns a number for the next key. It is drawn now, so that a copy draws another one. */
  long nextNumber() {
    return firstNumber + tasks.scheduler().uniqueId() % NUMBERS;
  }

  /** Notifies {@code key} when this session ends. */
  void add(QueueKey key) {
    if (isOver()) {
      var unused = key.lose();
    } else {
      queueKeys.put(key.number(), key);
      leftovers.start();
    }
  }

  /**
   * Stops notifying {@code key}.
   *
   * @param deleted a revision at which the key was gone; {@link Revision#NONE} if it was never put
   */
  void remove(QueueKey key, Revision deleted) {
    queueKeys.remove(key.number());
    leftovers.released(key.number(), deleted);
  }

  /**
   * Returns the number of a key that has the form of this session's keys, but no contender here.
   */
  private OptionalLong unusedNumber(Bytes key) {
    return QueueRole.number(key, lease()).stream()
        .filter(number -> number / NUMBERS == firstNumber / NUMBERS)
        .filter(number -> !queueKeys.containsKey(number))
        .findAny();
  }

  /** Returns the exception for a contender whose session has ended. */
  EtcdException ended(String operation) {
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        operation,
        "the session has ended meanwhile" + endReason().map(reason -> ": " + reason).orElse(""),
        null);
  }

  @Override
  public String toString() {
    return "Session[lease=" + lease() + ", isAlive=" + isAlive() + "]";
  }
}
