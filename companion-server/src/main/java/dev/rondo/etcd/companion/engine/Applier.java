package dev.rondo.etcd.companion.engine;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.auth.AuthState;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.engine.apply.StoreCommands;
import dev.rondo.etcd.companion.engine.apply.Txns;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.AlarmType;
import dev.rondo.etcd.wire.LeaseCheckpointRequest;
import dev.rondo.etcd.wire.LeaseCheckpointResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies commands. A command must have the same result on every member, so the result depends only
 * on what was applied before, and never on a clock. Used only by the applying thread.
 */
final class Applier {
  private static final Logger log = LoggerFactory.getLogger(Applier.class);

  private final StoreCommands commands;
  private final Lessor leases;
  private final ResponseHeaders responseHeaders;
  private final Txns txns;
  private final MembershipApplier members;
  private final Members table;
  private final AuthState auth;

  Applier(
      Store store,
      Lessor leases,
      Members table,
      AuthState auth,
      ResponseHeaders responseHeaders,
      MembershipApplier members) {
    this.commands = new StoreCommands(store, leases, responseHeaders);
    this.leases = leases;
    this.table = table;
    this.auth = auth;
    this.responseHeaders = responseHeaders;
    this.txns = new Txns(store, leases, responseHeaders);
    this.members = members;
  }

  /**
   * Applies a command of the log entry {@code index}. Never throws: a refusal is returned as an
   * {@link ApplyResult.ApplyFailure}.
   */
  ApplyResult apply(long index, Command command) {
    try {
      refuseUnderAlarm(command);
      if (command.hasRequester()) {
        checkPermissions(command);
      }
      return new ApplyResult.AppliedResponse(run(index, command));
    } catch (EtcdErrorException | StatusRuntimeException e) {
      return new ApplyResult.ApplyFailure(e);
    } catch (RuntimeException e) {
      // This is a bug, and all members fail alike. The change was rolled back, so the other
      // commands can still be applied.
      log.error(
          "cannot apply a {} command because of an internal error; the request "
              + "fails. This is a bug in the companion",
          command.getChangeCase(),
          e);
      return new ApplyResult.ApplyFailure(
          Status.INTERNAL
              .withDescription(
                  "the request could not be applied because of a bug in the companion; see "
                      + "the server's log")
              .asRuntimeException());
    }
  }

  private void refuseUnderAlarm(Command command) {
    if (table.isAlarmed(AlarmType.CORRUPT) && Alarms.isRefusedWhenCorrupt(command)) {
      throw EtcdError.CORRUPT.exception();
    }
    if (table.isAlarmed(AlarmType.NOSPACE) && Alarms.isRefusedWithoutSpace(command)) {
      throw EtcdError.NO_SPACE.exception();
    }
  }

  private void checkPermissions(Command command) {
    var rights = auth.rights(command.getRequester());
    switch (command.getChangeCase()) {
      case PUT -> rights.check(command.getPut());
      case DELETE_RANGE -> rights.check(command.getDeleteRange());
      case TXN -> rights.check(command.getTxn());
      case LEASE_REVOKE -> rights.checkRevoke(command.getLeaseRevoke().getID());
      case AUTH -> rights.check(command.getAuth());
      default ->
          throw new IllegalStateException(
              "internal error: no permissions apply to this command; this is a bug in the"
                  + " companion");
    }
  }

  private MessageLite run(long index, Command command) {
    return switch (command.getChangeCase()) {
      case PUT -> commands.put(command.getPut());
      case DELETE_RANGE -> commands.delete(command.getDeleteRange());
      case TXN -> txns.write(command.getTxn());
      case COMPACT -> commands.compact(command.getCompact());
      case LEASE_GRANT -> commands.grant(command.getLeaseGrant());
      case LEASE_REVOKE -> commands.revoke(command.getLeaseRevoke());
      case LEASE_CHECKPOINT -> checkpoint(command.getLeaseCheckpoint());
      case ALARM -> members.alarm(command.getAlarm());
      case MEMBER_ADD -> members.add(command.getMemberAdd());
      case MEMBER_REMOVE -> members.remove(command.getMemberRemove());
      case MEMBER_UPDATE -> members.update(command.getMemberUpdate());
      case MEMBER_PROMOTE -> members.promote(command.getMemberPromote());
      case MEMBER_PUBLISH -> members.publish(command.getMemberPublish());
      case AUTH -> auth.apply(index, command.getAuth(), responseHeaders.now());
      case CHANGE_NOT_SET ->
          throw new IllegalStateException(
              "internal error: the command contains no change; this is a bug in the companion");
    };
  }

  private LeaseCheckpointResponse checkpoint(LeaseCheckpointRequest request) {
    for (var checkpoint : request.getCheckpointsList()) {
      leases.checkpoint(checkpoint.getID(), checkpoint.getRemainingTTL());
    }
    return LeaseCheckpointResponse.newBuilder().setHeader(responseHeaders.now()).build();
  }
}
