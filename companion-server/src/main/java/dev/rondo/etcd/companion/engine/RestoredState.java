package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.auth.AuthState;
import dev.rondo.etcd.companion.consensus.ReplicatedState;
import dev.rondo.etcd.companion.consensus.StateSnapshot;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.Member;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The state of a cluster that is rebuilt from stored data, before any member starts. */
public final class RestoredState implements ReplicatedState {
  private final Members table;
  private final Applier applier;
  private final SavedState saved;
  private long index;
  private long term;

  /**
   * Creates the state of a new cluster.
   *
   * @param leases a lessor without leases
   */
  public RestoredState(List<Member> founders, Lessor leases) {
    var store = new Store(Runnable::run);
    var headers = new ResponseHeaders(0, 0, store); // nobody reads the responses
    table = new Members(founders);
    var auth = new AuthState(leases, Duration.ZERO, () -> 0); // tokens end with the process
    applier =
        new Applier(
            store, leases, table, auth, headers, new MembershipApplier(table, headers, id -> {}));
    saved = new SavedState(auth, table, leases, store);
  }

  @Override
  public void apply(long index, long term, ByteString entry) {
    Replica.parse(entry).getCommandsList().forEach(command -> applier.apply(index, command));
    this.index = index;
    this.term = term;
  }

  @Override
  public void load(long index, long term, InputStream from) throws IOException {
    saved.load(from);
    this.index = index;
    this.term = term;
  }

  @Override
  public StateWriter prepare() {
    return saved.prepare();
  }

  /** Returns the state for one member to start with; empty if no entry was ever applied. */
  public Optional<StateSnapshot> snapshot() {
    return index == 0 ? Optional.empty() : Optional.of(new StateSnapshot(index, term, prepare()));
  }

  /** Returns the member table. */
  public List<Member> members() {
    return table.list();
  }
}
