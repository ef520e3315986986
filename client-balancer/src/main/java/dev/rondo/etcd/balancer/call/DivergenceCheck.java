package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.health.Limits.SearchLimits;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.RestoreDetector.StorePosition;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a quorum-confirmed response has a lower revision than the client has seen before.
 * If another member still has the higher revision, the responding member has diverged. Otherwise
 * etcd has been restored from a backup.
 *
 * <p>If a majority of the members turn out to have the lower revision, the member with the higher
 * revision is the one that has diverged. The client then goes back to the majority's revision, as
 * it does after a restore.
 *
 * <p>The check asks the other members with an empty transaction, which needs no permission.
 */
public final class DivergenceCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(1); // for each member

  private final CallContext context;
  private final StorePosition begun;
  private final ResponseHeader older;
  private final Calls calls;
  private final OtherMembers others;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * Creates a check.
   *
   * @param begun the position of the store when the request started
   * @param older the header of a response that {@linkplain RestoreDetector#isOlder is older}
   */
  public DivergenceCheck(CallContext context, StorePosition begun, ResponseHeader older) {
    this.context = context;
    this.begun = begun;
    this.older = older;
    this.calls = GrpcCalls.of(context, CallSettings.DEFAULT, null).followUp().within(TIMEOUT);
    this.others = new OtherMembers(context, older.getMemberId());
  }

  /**
   * Starts the check. The future completes once the restore or the diverged member has been
   * recorded, and never fails.
   */
  public CompletableFuture<Void> start() {
    askNext();
    return done;
  }

  private void askNext() {
    if (!context.history().isOlder(begun, older) || context.inFlight().isClosed()) {
      done.complete(null); // another response has shown the restore, or nobody needs the result
      return;
    }
    Calls member = others.next(calls, any -> true).orElse(null);
    if (member == null) {
      context.history().observe(begun, older, /* isQuorumConfirmed= */ true);
      done.complete(null);
      return;
    }
    var unused =
        member
            .call(Rpcs.Kv.LOCAL_TXN, TxnRequest.getDefaultInstance(), TxnResponse::getHeader)
            .whenComplete((header, failure) -> answered(header));
  }

  private void answered(@Nullable ResponseHeader header) {
    if (header == null
        || header.getMemberId() == older.getMemberId()
        || header.getRevision() < begun.revision()
        || !context.history().isOlder(begun, older)) {
      askNext();
      return;
    }
    // Behind a proxy, the client is not connected to each member.
    int members = Math.max(SearchLimits.USUAL_VOTERS, context.channel().members().size());
    if (2 * context.damage().countDivergedWith(older.getMemberId()) > members) {
      context.history().observe(begun, older, /* isQuorumConfirmed= */ true); // clears the suspects
      diverged(header, older);
    } else {
      diverged(older, header);
    }
    done.complete(null);
  }

  private void diverged(ResponseHeader suspect, ResponseHeader other) {
    if (context.damage().addDiverged(suspect.getMemberId())) {
      ConnectionLog.get()
          .warn(
              "the data of member {} differs from that of member {}: their revisions are {} and {}."
                  + " Reads and watches now avoid the first member. Compare the members' hashes, and"
                  + " replace the member that differs from the majority",
              MemberId.of(suspect.getMemberId()),
              MemberId.of(other.getMemberId()),
              suspect.getRevision(),
              other.getRevision());
    }
  }
}
