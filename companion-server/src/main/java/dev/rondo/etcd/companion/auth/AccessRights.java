package dev.rondo.etcd.companion.auth;

import static dev.rondo.etcd.wire.Permission.Type.READ;
import static dev.rondo.etcd.wire.Permission.Type.WRITE;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.Permission;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;

/**
 * What one client may do at one moment. Each check throws etcd's refusal as an {@link
 * EtcdErrorException}.
 *
 * <p>The rules are those of etcd 3.5.16, without its three gaps, which later releases have closed:
 * it does not check nested transactions, the lease and the previous value of a put in a
 * transaction, and more than the first key of a watch without an end.
 */
public final class AccessRights {
  private final Accounts accounts;
  private final Requester requester;
  private final Lessor leases;
  private final List<Permission> granted; // sorted by key

  AccessRights(Accounts accounts, Requester requester, Lessor leases) {
    this.accounts = accounts;
    this.requester = requester;
    this.leases = leases;
    this.granted = accounts.permissionsOf(requester.getUser());
  }

  /** Checks that the client has the role root. */
  public void checkRoot() {
    if (!accounts.isEnabled()) {
      return;
    }
    if (requester.getUser().isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (!accounts.user(requester.getUser()).getRolesList().contains(Accounts.ROOT)) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }

  /** Users may look at themselves and at their own roles. All else is for root. */
  public void check(AuthCommand command) {
    boolean isOwn =
        switch (command.getRequestCase()) {
          case USER_GET -> command.getUserGet().getName().equals(requester.getUser());
          case ROLE_GET -> accounts.hasRole(requester.getUser(), command.getRoleGet().getRole());
          default -> false;
        };
    if (!isOwn) {
      checkRoot();
    }
  }

  public void check(RangeRequest range) {
    checkRead(new Interval(range.getKey(), range.getRangeEnd()));
  }

  /** A put with a lease needs the right to revoke that lease. */
  public void check(PutRequest put) {
    check(WRITE, Interval.of(put.getKey()));
    checkRevoke(put.getLease());
    if (put.getPrevKv()) {
      checkRead(Interval.of(put.getKey()));
    }
  }

  public void check(DeleteRangeRequest delete) {
    var keys = new Interval(delete.getKey(), delete.getRangeEnd());
    check(WRITE, keys);
    if (delete.getPrevKv()) {
      checkRead(keys);
    }
  }

  /** Checks both branches, whichever is taken. */
  public void check(TxnRequest txn) {
    for (var compare : txn.getCompareList()) {
      checkRead(new Interval(compare.getKey(), compare.getRangeEnd()));
    }
    txn.getSuccessList().forEach(this::check);
    txn.getFailureList().forEach(this::check);
  }

  private void check(RequestOp operation) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> check(operation.getRequestRange());
      case REQUEST_PUT -> check(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
      case REQUEST_TXN -> check(operation.getRequestTxn());
      case REQUEST_NOT_SET -> {
        // It touches no key.
      }
    }
  }

  public void checkRead(Interval keys) {
    check(READ, keys);
  }

  /** Checks that the client may write all keys of a lease. */
  public void checkRevoke(long lease) {
    if (accounts.isEnabled() && !isRoot()) {
      leases.keys(lease).forEach(key -> check(WRITE, Interval.of(key)));
    }
  }

  /** Checks that the client is logged in, and may write all keys of a lease. */
  public void checkRenew(long lease) {
    checkLogin();
    checkRevoke(lease);
  }

  /** Checks that the client is logged in, and may read the keys of all leases. */
  public void checkListLeases() {
    checkLogin();
    if (accounts.isEnabled() && !isRoot()) {
      for (long lease : leases.ids()) {
        leases.keys(lease).forEach(key -> checkRead(Interval.of(key)));
      }
    }
  }

  private void check(Permission.Type access, Interval keys) {
    if (!accounts.isEnabled()) {
      return;
    }
    checkLogin();
    if (!isRoot() && !Grants.cover(granted, access, keys)) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }

  /** Checks that the client is logged in. */
  public void checkLogin() {
    if (!accounts.isEnabled()) {
      return;
    }
    if (requester.getUser().isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (requester.getAuthRevision() < accounts.revision()) {
      throw EtcdError.AUTH_OLD_REVISION.exception();
    }
  }

  private boolean isRoot() {
    return accounts.hasRole(requester.getUser(), Accounts.ROOT);
  }
}
