package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.auth.AuthState;
import dev.rondo.etcd.companion.auth.StoredAccounts;
import dev.rondo.etcd.companion.consensus.ReplicatedState.StateWriter;
import dev.rondo.etcd.companion.engine.apply.Writes;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Saves and loads the complete replicated state as one stream: accounts, members, leases, keys.
 * Used only by the applying thread, except that any thread may write a prepared state.
 */
final class SavedState {
  private static final int MAGIC = 0x526f6e32; // "Ron2"
  private static final int MAGIC_WITHOUT_ACCOUNTS = 0x526f6e31; // "Ron1"
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final Interval EVERYTHING = new Interval(ZERO, ZERO);

  private final AuthState auth;
  private final Members members;
  private final Lessor leases;
  private final Store store;

  SavedState(AuthState auth, Members members, Lessor leases, Store store) {
    this.auth = auth;
    this.members = members;
    this.leases = leases;
    this.store = store;
  }

  StateWriter prepare() {
    return new Prepared(auth.save(), members.save(), leases.save(), store.save());
  }

  void load(InputStream from) throws IOException {
    var in = new DataInputStream(new BufferedInputStream(from));
    int magic = in.readInt();
    if (magic == MAGIC) {
      var accounts = StoredAccounts.parseDelimitedFrom(in);
      if (accounts == null) {
        throw new IOException(
            "internal error: the snapshot ends before its users and roles; this is probably a bug"
                + " in the companion");
      }
      auth.load(accounts);
    } else if (magic != MAGIC_WITHOUT_ACCOUNTS) {
      throw new IOException(
          "internal error: the data is not a snapshot of a member's state; this is probably a bug"
              + " in the companion");
    }
    members.load(in);
    leases.load(in);
    store.load(in);
    attachKeys();
  }

  /**
   * Attaches keys to their leases. The saved leases do not list their keys, because each key names
   * its lease.
   */
  private void attachKeys() {
    for (var keyValue : store.range(EVERYTHING, 0, 0).keyValues()) {
      if (keyValue.getLease() != Writes.NO_LEASE) {
        leases.attach(keyValue.getLease(), keyValue.getKey());
      }
    }
  }

  private record Prepared(
      StoredAccounts accounts, Store.Saver members, Store.Saver leases, Store.Saver store)
      implements StateWriter {
    @Override
    public void write(OutputStream out) throws IOException {
      var head = new DataOutputStream(out);
      head.writeInt(MAGIC);
      accounts.writeDelimitedTo(head);
      head.flush();
      members.writeTo(out);
      leases.writeTo(out);
      store.writeTo(out);
    }

    @Override
    public void close() {
      members.close();
      leases.close();
      store.close();
    }
  }
}
