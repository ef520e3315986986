package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.error.EtcdError;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests that only the leader can handle. The leader may be this member or another one.
 * Retries until a leader responds or the request times out. Safe for use by many threads.
 */
final class LeaderClient implements AutoCloseable {
  private static final Duration RETRY = Duration.ofMillis(50);

  private final Consensus consensus;
  private final PeerRequestHandler localHandler;
  private final EngineExecutors engineExecutors;
  private final Duration timeout;
  private final long memberId;
  private final Set<PendingLeaderRequest> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  LeaderClient(
      EngineSettings settings,
      Consensus consensus,
      PeerRequestHandler localHandler,
      EngineExecutors engineExecutors) {
    this.consensus = consensus;
    this.localHandler = localHandler;
    this.engineExecutors = engineExecutors;
    this.timeout = settings.requestTimeout();
    this.memberId = settings.memberId();
  }

  /**
   * Sends a request to the leader. Fails with the leader's error, NO_LEADER, TIMEOUT or STOPPED.
   * Cancelling the future stops the retries.
   */
  CompletableFuture<PeerResponse> send(PeerRequest request) {
    var pendingLeaderRequest = new PendingLeaderRequest(request);
    pendingLeaderRequest.attempt();
    if (!pendingLeaderRequest.result.isDone()) {
      pendingLeaderRequest.keepOpen();
    }
    return pendingLeaderRequest.result;
  }

  @Override
  public void close() {
    isClosed = true;
    open.forEach(pendingLeaderRequest -> pendingLeaderRequest.fail(EtcdError.STOPPED));
  }

  private final class PendingLeaderRequest {
    private final PeerRequest request;
    private final CompletableFuture<PeerResponse> result = new CompletableFuture<>();

    PendingLeaderRequest(PeerRequest request) {
      this.request = request;
    }

    void keepOpen() {
      open.add(this);
      Future<?> overdue = engineExecutors.timer(timeout, this::timeOut);
      var unused = result.whenComplete((answer, failure) -> end(overdue));
      if (isClosed) {
        fail(EtcdError.STOPPED);
      }
    }

    private void end(Future<?> overdue) {
      open.remove(this);
      overdue.cancel(false);
    }

    private void timeOut() {
      fail(consensus.leadership().isKnown() ? EtcdError.TIMEOUT : EtcdError.NO_LEADER);
    }

    void fail(EtcdError error) {
      result.completeExceptionally(error.exception());
    }

    void attempt() {
      if (result.isDone()) {
        return;
      }
      var leadership = consensus.leadership();
      if (leadership.leads()) {
        var unused =
            localHandler
                .handle(memberId, request)
                .whenComplete((answer, failure) -> answered(answer));
      } else if (leadership.isKnown()) {
        var unused =
            consensus
                .sendRequest(leadership.leader(), request.toByteString())
                .whenComplete((answer, failure) -> answered(parse(answer)));
      } else {
        answered(null);
      }
    }

    private void answered(@Nullable PeerResponse answer) {
      if (answer == null || answer.getRefusal().equals(EtcdError.NOT_LEADER.name())) {
        engineExecutors.after(RETRY, this::attempt);
      } else if (answer.hasRefusal()) {
        fail(EtcdError.valueOf(answer.getRefusal()));
      } else {
        result.complete(answer);
      }
    }
  }

  private static @Nullable PeerResponse parse(@Nullable ByteString answer) {
    try {
      return answer == null ? null : PeerResponse.parseFrom(answer);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "internal error: cannot parse a peer's response; this is a bug in the companion", e);
    }
  }
}
