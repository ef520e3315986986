package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/**
 * Detects that the etcd store behind a connection has been replaced, either by a restore from a
 * backup or because the endpoints now lead to another cluster. Thread-safe.
 *
 * <p>The detector checks the header of every response. A different cluster ID means another
 * cluster. Within one cluster, revisions, Raft terms and Raft indexes never decrease, so each of
 * these is a sign of a restore:
 *
 * <ul>
 *   <li>A response that a quorum has confirmed has a lower term than the client knew before it sent
 *       the request.
 *   <li>Such a response has a lower revision. A member whose data has diverged causes that too, so
 *       callers test {@link #isOlder} first, and ask the other members.
 *   <li>A member's status has a much lower Raft index than before, because a restore starts a new
 *       log.
 * </ul>
 *
 * <p>See {@code docs/decisions/restore.md}.
 */
public final class RestoreDetector {
  /** Limits how many members are remembered, in case a broken server keeps changing its ID. */
  private static final int MAX_MEMBERS = 100;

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

  /** The highest Raft index that each member has reported in one epoch, by member ID. */
  public record RaftIndexes(int epoch, Map<Long, Long> byMember) {}

  private final AtomicReference<StorePosition> latest =
      new AtomicReference<>(new StorePosition(0, 0, 0, 0, 0));
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile RaftIndexes indexes = new RaftIndexes(0, Map.of()); // written under this lock
  private volatile BiConsumer<StorePosition, ResponseHeader> onOlderProbe = (begun, header) -> {};

  private final LongPredicate hasDiverged;

  /** Creates a detector that believes all members. */
  public RestoreDetector() {
    this(member -> false);
  }

  /**
   * Creates a detector.
   *
   * @param hasDiverged tests a member ID. Such a member cannot raise the known revision
   */
  public RestoreDetector(LongPredicate hasDiverged) {
    this.hasDiverged = hasDiverged;
  }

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
    if (header.getRevision() > latest().revision() && hasDiverged.test(header.getMemberId())) {
      return;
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

  /**
   * Returns whether a quorum-confirmed response has a lower revision than the client knew when the
   * call started, without any other sign of a restore.
   */
  public boolean isOlder(StorePosition begun, ResponseHeader header) {
    return header.getRevision() < begun.revision()
        && header.getClusterId() == begun.clusterId()
        && header.getRaftTerm() >= begun.term()
        && begun.epoch() == latest().epoch();
  }

  /** Sets who checks a quorum probe whose response {@linkplain #isOlder is older}. */
  public void onOlderProbe(BiConsumer<StorePosition, ResponseHeader> check) {
    onOlderProbe = check;
  }

  /** Like {@link #observe}, for the response to a quorum probe. */
  public void observeQuorumProbe(StorePosition begun, ResponseHeader header) {
    if (isOlder(begun, header)) {
      onOlderProbe.accept(begun, header);
    } else {
      observe(begun, header, /* isQuorumConfirmed= */ true);
    }
  }

  /** Returns the Raft indexes that the members have reported so far. */
  public RaftIndexes raftIndexes() {
    return indexes;
  }

  /**
   * Checks the Raft index in a member's status. The index must have fallen to less than half,
   * because a crash can lose the end of the commit index. A member without a leader is ignored,
   * because it may still be starting.
   *
   * @param known the value of {@link #raftIndexes} when the request started
   */
  public void observeStatus(StorePosition begun, RaftIndexes known, StatusResponse status) {
    ResponseHeader header = status.getHeader();
    long index = status.getRaftIndex();
    boolean isOtherCluster = begun.clusterId() != 0 && begun.clusterId() != header.getClusterId();
    if (status.getLeader() == 0 || index == 0 || header.getMemberId() == 0 || isOtherCluster) {
      return;
    }
    long before = known.byMember().getOrDefault(header.getMemberId(), 0L);
    if (known.epoch() == begun.epoch() && index < before / 2) {
      replaced(begun, header);
    } else {
      recordIndex(begun.epoch(), header.getMemberId(), index);
    }
  }

  private synchronized void recordIndex(int epoch, long memberId, long index) {
    if (epoch == latest().epoch()) {
      boolean isKept = indexes.epoch() == epoch && indexes.byMember().size() < MAX_MEMBERS;
      Map<Long, Long> byMember = new HashMap<>(isKept ? indexes.byMember() : Map.of());
      byMember.merge(memberId, index, Math::max);
      indexes = new RaftIndexes(epoch, byMember);
    }
  }

  private void replaced(StorePosition begun, ResponseHeader header) {
    var next =
        new StorePosition(begun.epoch() + 1, header.getClusterId(), header.getRevision(), 0, 0);
    StorePosition before = latest.getAndUpdate(now -> now.epoch() == begun.epoch() ? next : now);
    if (before.epoch() == begun.epoch()) {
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
