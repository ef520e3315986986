package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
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
 * The lease that keeps distributed locks and leaderships alive. The client renews the lease in the
 * background. If the process crashes, the lease expires, and other processes can take over. If the
 * client cannot renew the lease, it ends the session shortly before the lease can expire, and all
 * of the session's locks and leaderships are lost permanently. Thread-safe.
 *
 * <p>You usually do not have to manage sessions. By default, the locks and elections of a client
 * share one session with a TTL (time to live) of 10 seconds, which the client opens when it is
 * needed and ends when it is idle. To change only the TTL, use {@link CoordinationClient#withTtl}.
 * Open your own session if one part of your application should not share a lease with the other
 * parts:
 *
 * <pre>{@code
 * try (Session session = coordination.session(Duration.ofSeconds(30))) {
 *   Lock lock = coordination.with(session).lock("locks/reports");
 * }
 * }</pre>
 *
 * <p>The client does not replace a session that you have opened. Once {@link #isAlive} returns
 * false, open a new session.
 */
public final class Session implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Session.class);

  private static final long NUMBERS_PER_SESSION =
      1_000_000_000_000L; // key numbers available per session
  static final String LEASE_GONE = "etcd no longer has its lease";
  private static final String CLIENT_CLOSED = "the client was closed";

  private final Connection connection;
  private final KeptLease lease;
  private final Duration margin;
  private final TaskLoop tasks;
  private final LeftoverKeys leftovers;
  private final OutageWait releaseWait;

  /**
   * The start of this session's range of key numbers. All numbers in the range begin with the same
   * six random digits, so that a key which the application attaches to the lease is not mistaken
   * for a leftover lock key.
   */
  private final long firstNumber;

  private final Map<Long, QueueKey> queueKeys = new HashMap<>(); // by number; task loop only
  // first one wins
  private final AtomicReference<@Nullable String> endReason = new AtomicReference<>();
  private volatile boolean wasClosed; // whether the application has called close()
  private boolean isCleanedUp; // task loop only

  /**
   * Creates a session for a lease that has already been granted.
   *
   * @param margin how long before the lease can expire the session ends, if the lease is not
   *     renewed
   * @param tasks the task loop ({@link Recipes#tasks})
   */
  Session(Connection connection, KeptLease lease, Duration margin, TaskLoop tasks) {
    Duration most = lease.ttl().dividedBy(3); // etcd may have granted more than was requested
    if (margin.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "margin must be at most %s, a third of the granted TTL, but was %s"
              .formatted(DurationText.of(most), DurationText.of(margin)));
    }
    this.connection = connection;
    this.lease = lease;
    this.margin = margin;
    this.tasks = tasks;
    this.firstNumber = (100_000 + tasks.scheduler().uniqueId() % 900_000) * NUMBERS_PER_SESSION;
    this.leftovers =
        new LeftoverKeys(
            connection, lease, tasks, this::unusedNumber, this::listed, this::leaveLeaseToCopy);
    this.releaseWait = OutageWait.onTimers(this::isOutage, tasks::after);
    lease.onNearExpiry(margin, this::leaseEnded);
    var unused = lease.whenLost().whenComplete((loss, closed) -> leaseEnded());
  }

  /** Returns the ID of this session's lease. */
  public LeaseId lease() {
    return lease.id();
  }

  /**
   * Returns whether the session can still be used. A session ends when it is closed, when its lease
   * is lost, or when its lease is about to expire by this process's clock. This method sends no
   * request to etcd. Once it has returned false, it always returns false, even if the lease turns
   * out to have survived.
   */
  public boolean isAlive() {
    if (!isOver() && (!lease.isAlive() || lease.status().remaining().compareTo(margin) <= 0)) {
      leaseEnded();
    }
    return !isOver();
  }

  /**
   * Ends the session and revokes its lease, which deletes the keys of all its locks and
   * leaderships. Release your locks first, because a lock that is still held counts as {@linkplain
   * HeldLock#onLoss lost}. Calling this method again has no effect.
   *
   * <p>This method waits for etcd's confirmation for at most the call timeout, or for two seconds
   * while no endpoint is reachable. If the revocation fails, this method does not throw, and the
   * lease expires by itself. For details, see {@link dev.rondo.etcd.lease.LeaseHandle#close()}.
   */
  @Override
  public void close() {
    wasClosed = true;
    endReason.compareAndSet(null, "it was closed");
    lease.close();
    tasks.execute(this::cleanUp);
  }

  /** Closes a session that the application has never received, without blocking. */
  void discard() {
    lease.close(Duration.ZERO);
  }

  /**
   * Ends the session because its lease is about to expire, has been lost, or was closed together
   * with the client.
   */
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
   * Notifies the holders that their locks are lost, and revokes the lease once they have stopped.
   * The revocation is needed because the lease may still be alive in etcd, and other processes
   * would then wait for locks that nobody holds.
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
   * Ends the session because a copy of this process, started from the same memory image, uses the
   * same lease. This process stops renewing the lease and deletes its own keys, but does not revoke
   * the lease, which the copy still needs. If both processes kept renewing it and one of them died,
   * the survivor would keep the dead process's locks alive.
   */
  private void leaveLeaseToCopy() {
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

  /** Returns whether anybody holds or is waiting for a lock or a leadership in this session. */
  boolean hasContenders() {
    return queueKeys.values().stream().anyMatch(key -> !key.isRemoved());
  }

  /**
   * Ends a shared session that is idle. The lease is normally left to expire, because a copy of
   * this process may be using it. It is revoked only if a lock key may still be attached to it,
   * since other processes would wait for that key.
   */
  void endIdle() {
    if (!isOver() && queueKeys.isEmpty() && !leftovers.expectsLatePuts()) {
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

  /**
   * Validates the arguments as far as possible before the lease is granted. The upper limit of the
   * margin depends on the granted TTL, so the constructor checks that limit.
   */
  static void check(Duration ttl, Duration margin) {
    Recipes.checkTtl(ttl);
    if (Objects.requireNonNull(margin, "margin").isNegative()) {
      throw new IllegalArgumentException(
          "margin must not be negative, but was " + DurationText.of(margin));
    }
  }

  /** Returns the default margin, which is a tenth of the TTL. */
  static Duration margin(Duration ttl) {
    return Objects.requireNonNull(ttl, "ttl").dividedBy(10);
  }

  /** Returns a completed future with this session, or a failed future if the session has ended. */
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

  /**
   * Returns the number for a new lock key. Each number is drawn at random rather than counted, so
   * that copies of a process image do not produce the same numbers.
   */
  long nextNumber() {
    return firstNumber + tasks.scheduler().uniqueId() % NUMBERS_PER_SESSION;
  }

  /**
   * Registers {@code key}, so that it is reported as lost when this session ends. If the session
   * has already ended, that happens immediately.
   */
  void add(QueueKey key) {
    if (isOver()) {
      var unused = key.lose();
    } else {
      queueKeys.put(key.number(), key);
      leftovers.start();
    }
  }

  /**
   * Unregisters a key that no longer exists in etcd.
   *
   * @param deleted a revision at which the key no longer existed, or {@link Revision#NONE} if it
   *     was never put
   */
  void remove(QueueKey key, Revision deleted) {
    queueKeys.remove(key.number());
    leftovers.released(key.number(), deleted);
    if (key.hasUnansweredPut()) {
      leftovers.expectLatePut(key.number(), key.key());
    }
  }

  /** Checks the holders that are missing among the lease's keys, in case a watch lost an event. */
  private void listed(List<Bytes> attached) {
    Map<Long, QueueKey> missing = new HashMap<>(queueKeys);
    attached.forEach(key -> QueueRole.number(key, lease()).ifPresent(missing::remove));
    missing.values().forEach(QueueKey::checkIfHolding);
  }

  /**
   * Returns the number in {@code key} if it is one of this session's lock keys, but has no
   * contender in this process. Returns empty otherwise.
   */
  private OptionalLong unusedNumber(Bytes key) {
    return QueueRole.number(key, lease()).stream()
        .filter(number -> number / NUMBERS_PER_SESSION == firstNumber / NUMBERS_PER_SESSION)
        .filter(number -> !queueKeys.containsKey(number))
        .findAny();
  }

  /** Returns the exception for a contender whose session has ended. */
  EtcdException ended(String operation) {
    String advice =
        endReason().filter(CLIENT_CLOSED::equals).isPresent()
            ? ""
            : ". Try again, with a new session if you passed your own";
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        operation,
        "the session has ended during this call"
            + endReason().map(reason -> ": " + reason).orElse("")
            + advice,
        null);
  }

  @Override
  public String toString() {
    return "Session[lease=" + lease() + ", isAlive=" + isAlive() + "]";
  }
}
