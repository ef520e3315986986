package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.ResponseHeader;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Detects that the etcd store behind a connection has been replaced, either by a restore from a
 * backup or because the endpoints now lead to another cluster. Thread-safe.
 *
 * <p>The detector checks the header of every response. A different cluster ID means another
 * cluster. Within one cluster, revisions and Raft terms never decrease. So if a response that a
 * quorum has confirmed has a lower revision or term than the client knew before it sent the
 * request, the store has been replaced by an older one. See {@code docs/decisions/restore.md}.
 */
public final class RestoreDetector {
  /**
   * The latest known state of a store.
   *
   * @param epoch how many times the store has been replaced
   * @param clusterId the ID of the store's cluster; 0 before the first response
   * @param revision the highest revision in any response
   * @param term the highest Raft term that two consecutive quorum-confirmed responses have shown
   * @param newTerm the highest Raft term in any single quorum-confirmed response. This term is not
   *     trusted yet, because the member may have started an election on its own, for a term that
   *     the cluster never reaches.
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
   * Adds a listener that is called each time the store is found to have been replaced. The listener
   * may be called on any thread, and must not block.
   */
  public void onReplaced(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Checks the header of a response, and notifies the listeners if it shows that the store has been
   * replaced. This costs only one volatile read unless the response changes the known state.
   *
   * @param begun the value of {@link #latest} when the call started
   * @param isQuorumConfirmed whether a quorum has confirmed the response. Otherwise a low revision
   *     or term proves nothing, because a single member may be lagging, or be in a term that the
   *     cluster never reaches.
   */
  public void observe(StorePosition begun, ResponseHeader header, boolean isQuorumConfirmed) {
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
      next = after(begun, now, header, isQuorumConfirmed);
    } while (!next.equals(now) && !latest.compareAndSet(now, next));
    if (next.epoch() != now.epoch()) {
      listeners.forEach(Runnable::run);
    }
  }

  private static StorePosition after(
      StorePosition begun, StorePosition now, ResponseHeader header, boolean isQuorumConfirmed) {
    long clusterId = header.getClusterId();
    long revision = header.getRevision();
    long newTerm = isQuorumConfirmed ? header.getRaftTerm() : 0;
    boolean isOther = now.clusterId() != 0 && now.clusterId() != clusterId;
    boolean isOlder = isQuorumConfirmed && (revision < begun.revision() || newTerm < begun.term());
    if (isOther || isOlder) {
      return new StorePosition(now.epoch() + 1, clusterId, revision, 0, newTerm);
    }
    long term = newTerm >= begun.newTerm() ? begun.newTerm() : 0; // seen twice, so trusted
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
