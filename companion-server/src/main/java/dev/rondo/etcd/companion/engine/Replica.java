package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import dev.rondo.etcd.companion.consensus.StateMachine;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** This member's replica of the state, to which the consensus applies the log. */
final class Replica implements StateMachine {
  /** A request lies in a command, or in a command of the Auth service, and that in a batch. */
  private static final int LEVELS_AROUND_A_REQUEST = 3;

  private final Applier applier;
  private final PendingProposals pendingProposals;
  private final AppliedIndex applied;
  private final ResponseHeaders responseHeaders;
  private final LeadershipNotifier leadershipNotifier;
  private final SavedState saved;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /** Handles requests from other members. They can arrive before the handler is set. */
  private volatile BiFunction<Long, ByteString, CompletableFuture<ByteString>> requestHandler =
      (from, message) ->
          CompletableFuture.failedFuture(new IllegalStateException("this member is starting"));

  Replica(
      Applier applier,
      PendingProposals pendingProposals,
      AppliedIndex applied,
      ResponseHeaders responseHeaders,
      LeadershipNotifier leadershipNotifier,
      SavedState saved) {
    this.applier = applier;
    this.pendingProposals = pendingProposals;
    this.applied = applied;
    this.responseHeaders = responseHeaders;
    this.leadershipNotifier = leadershipNotifier;
    this.saved = saved;
  }

  void setRequestHandler(
      BiFunction<Long, ByteString, CompletableFuture<ByteString>> requestHandler) {
    this.requestHandler = requestHandler;
  }

  @Override
  public void apply(long index, long term, ByteString entry) {
    responseHeaders.term(term);
    if (entry.isEmpty()) {
      applied.set(index);
      return;
    }
    var batch = parse(entry);
    var results =
        batch.getCommandsList().stream().map(command -> applier.apply(index, command)).toList();
    applied.set(index);
    if (pendingProposals.isOwn(batch)) {
      for (int i = 0; i < results.size(); i++) {
        pendingProposals.complete(batch.getCommands(i).getRequestId(), results.get(i));
      }
    }
  }

  static CommandBatch parse(ByteString entry) {
    try {
      var in = entry.newCodedInput();
      in.setRecursionLimit(RequestLimits.MAX_MESSAGE_DEPTH + LEVELS_AROUND_A_REQUEST);
      return CommandBatch.parseFrom(in);
    } catch (IOException e) {
      throw new IllegalStateException(
          "internal error: cannot parse a Raft log entry; this is probably a bug in"
              + " the companion",
          e);
    }
  }

  @Override
  public StateWriter prepare() {
    return saved.prepare();
  }

  @Override
  public void load(long index, long term, InputStream from) throws IOException {
    saved.load(from);
    responseHeaders.term(term);
    applied.set(index);
  }

  @Override
  public void leadershipChanged(KnownLeader now) {
    responseHeaders.term(now.term());
    leadershipNotifier.change(now);
  }

  @Override
  public void failed(Throwable why) {
    failure.complete(why);
  }

  /** Completes when this member can no longer take part. */
  CompletableFuture<Throwable> failure() {
    return failure;
  }

  @Override
  public CompletableFuture<ByteString> handleRequest(long from, ByteString message) {
    return requestHandler.apply(from, message);
  }
}
