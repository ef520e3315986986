package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.ResponseHeader;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Detects that the store behind a connection was replaced: by a restore from a backup, or because
 * the endpoints now belong to another cluster. Safe for use by many threads.
 *
 * <p>Revisions and raft terms never decrease in a cluster. If a quorum responds with a lower value
 * than was known before the request, its store is an older one. So the headers of all responses are
 * checked.
 */
public final class RestoreDetector {
  /**
   * The latest known state of a store.
   *
   * @param epoch how many times the store has been replaced
   * @param clusterId the cluster of the store; 0 before the first response
   * @param revision the highest revision in any response
   * @param term the highest raft term that two consecutive responses of a quorum have confirmed
   * @param newTerm the highest raft term in a single response. The member may have started an
   *     election on its own, and the cluster may never reach that term.
   */
  public record StorePosition(int epoch, long clusterId, long revision, long term, long newTerm) {}

  private final AtomicReference<StorePosition> latest =
      new AtomicReference<>(new StorePosition(0, 0, 0, 0, 0));
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Returns the latest known state of the store. */
  public StorePosition latest() {
    return Objects.requireNonNull(latest.get());
  }

  /**
   * Adds a listener that is called when the store was replaced. It may be called on any thread, and
   * must not block.
   */
  public void onReplaced(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Checks the header of a response. Costs one volatile read unless the response changes the known
   * state.
   *
   * @param begun the value of {@link #latest} when the call started
   * @param isOfQuorum whether a quorum has confirmed the response. A single member may lag behind,
   *     or be in a term that the cluster never reaches.
   */
  public void observe(StorePosition begun, ResponseHeader header, boolean isOfQuorum) {
    if (header.getClusterId() == 0) {
      return; // some responses have no header
    }
    StorePosition now;
    StorePosition next;
    do {
      now = latest();
      if (begun.epoch() != now.epoch()) {
        return; // the response may be from the previous store
      }
      next = after(begun, now, header, isOfQuorum);
    } while (!next.equals(now) && !latest.compareAndSet(now, next));
    if (next.epoch() != now.epoch()) {
      listeners.forEach(Runnable::run);
    }
  }

  private static StorePosition after(
      StorePosition begun, StorePosition now, ResponseHeader header, boolean isOfQuorum) {
    long clusterId = header.getClusterId();
    long revision = header.getRevision();
    long newTerm = isOfQuorum ? header.getRaftTerm() : 0;
    boolean isOther = now.clusterId() != 0 && now.clusterId() != clusterId;
    boolean isOlder = isOfQuorum && (revision < begun.revision() || newTerm < begun.term());
    if (isOther || isOlder) {
      return new StorePosition(now.epoch() + 1, clusterId, revision, 0, newTerm);
    }
    long term = newTerm >= begun.newTerm() ? begun.newTerm() : 0; // confirmed by this response
    return revision > now.revision() || term > now.term() || newTerm > now.newTerm()
        ? new StorePosition(
            now.epoch(),
            clusterId,
            Math.max(revision, now.revision()),
            Math.max(term, now.term()),
            Math.max(newTerm, now.newTerm()))
        : now;
  }
}
