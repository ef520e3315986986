package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a probe.
 *
 * @param message the response, or null if the probe has failed
 * @param header the response header, or an empty header if there is none
 * @param took how long the probe took, in nanoseconds
 */
record ProbeResponse<R>(@Nullable R message, ResponseHeader header, Status status, long took) {

  /** The gRPC codes with which etcd rejects unauthenticated requests. */
  private static final Set<Status.Code> AUTH_REFUSALS =
      Set.of(
          Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

  /** Returns the error code, or {@code UNKNOWN} if the probe has succeeded. */
  Code code() {
    return status.isOk() ? Code.UNKNOWN : FailureReason.code(status);
  }

  /**
   * Returns whether the member has processed the request. An authentication or permission error
   * counts too: etcd checks permissions last, after it has done the same work as for a response.
   */
  boolean isServed() {
    return message != null || isAuthRefusal();
  }

  /**
   * Returns whether the response exceeded the size limit for probes. Only a broken server sends
   * such a response.
   */
  boolean isTooLarge() {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && FailureReason.isResponseTooLarge(String.valueOf(status.getDescription()));
  }

  boolean isAuthRefusal() {
    return AUTH_REFUSALS.contains(status.getCode()) || code() == Code.USER_NOT_FOUND;
  }

  /**
   * Classifies the outcome as answered, rejected or timed out.
   *
   * <p>A server or a proxy may time out before the client does, and report that by resetting the
   * stream or with an error of its own. Any failure after a long wait therefore counts as a
   * timeout, unless the error says that there is no leader or that the leader has changed.
   */
  ProbeResult result() {
    if (message instanceof StatusResponse reply
        && reply.getRaftTerm() != 0
        && reply.getLeader() == 0) {
      return ProbeResult.REFUSED; // without a leader, the member's data becomes stale
    }
    if (isServed()) {
      return ProbeResult.ANSWERED;
    }
    boolean hasWaited = took >= Limits.ProbeLimits.MAX_REJECTION_TIME;
    return switch (code()) {
      case DEADLINE_EXCEEDED, SERVER_DEADLINE_EXCEEDED -> ProbeResult.TIMED_OUT;
      case NO_LEADER, LEADER_CHANGED -> ProbeResult.REFUSED;
      default -> hasWaited && !status.isOk() ? ProbeResult.TIMED_OUT : ProbeResult.REFUSED;
    };
  }
}
