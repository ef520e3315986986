package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.engine.apply.StoreCommands;
import dev.rondo.etcd.companion.engine.apply.Txns;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;

/** Keys and leases in the companion's storage, with a prefix of the log applied. */
final class StoreCopy {

  private static final long MIN_TTL_SECONDS = 2;

  final Store store = new Store(Runnable::run);
  final Lessor leases;
  final ResponseHeaders headers;
  final Txns txns;
  final MemberTokens tokens;
  private final StoreCommands commands;
  private int applied;

  StoreCopy(EventLoop loop, ClusterSetup setup, ClusterOrigin origin, long memberId) {
    this.tokens = new MemberTokens(loop, setup, origin);
    this.leases =
        new Lessor(loop::now, MIN_TTL_SECONDS, Lessor.CHECKPOINT_INTERVAL, Lessor.RETRY_INTERVAL);
    this.headers = new ResponseHeaders(origin.clusterId(), memberId, store);
    this.txns = new Txns(store, leases, headers);
    this.commands = new StoreCommands(store, leases, headers);
  }

  /** Returns how many entries of the log are applied. */
  int applied() {
    return applied;
  }

  /** Applies the entries of {@code log} before {@code end}, and answers those proposed here. */
  void apply(List<LogProposal> log, int end) {
    while (applied < end) {
      LogProposal proposal = log.get(applied++);
      boolean isOwn = equals(proposal.origin());
      try {
        MessageLite response = apply(proposal.request());
        if (isOwn) {
          proposal.reply().finish(response);
        }
      } catch (EtcdErrorException refusal) {
        if (isOwn) {
          proposal.reply().end(refusal.error().status());
        }
      }
    }
    tokens.applied(applied);
  }

  static boolean isCommand(MessageLite request) {
    return request instanceof PutRequest
        || request instanceof DeleteRangeRequest
        || request instanceof TxnRequest
        || request instanceof CompactionRequest
        || request instanceof LeaseGrantRequest
        || request instanceof LeaseRevokeRequest;
  }

  MessageLite apply(MessageLite request) {
    if (request instanceof PutRequest put) {
      return commands.put(put);
    } else if (request instanceof DeleteRangeRequest delete) {
      return commands.delete(delete);
    } else if (request instanceof TxnRequest txn) {
      return txns.write(txn);
    } else if (request instanceof CompactionRequest compaction) {
      return commands.compact(compaction);
    } else if (request instanceof LeaseGrantRequest grant) {
      return commands.grant(grant);
    } else if (request instanceof AuthenticateRequest) {
      return AuthenticateResponse.newBuilder()
          .setHeader(headers.now())
          .setToken(tokens.issue(applied))
          .build();
    }
    return commands.revoke((LeaseRevokeRequest) request);
  }
}
