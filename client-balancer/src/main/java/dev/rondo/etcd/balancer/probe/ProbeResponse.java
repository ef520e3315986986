package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a probe has ended.
 *
 * @param message null if the probe has failed
 * @param header empty if there is none
 */
record ProbeResponse<R>(@Nullable R message, ResponseHeader header, Status status, long took) {

  /** The codes with which etcd refuses requests without a login. */
  private static final Set<Status.Code> AUTH_REFUSALS =
      Set.of(
          Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

  /** Returns the code of the failure. */
  Code code() {
    return status.isOk() ? Code.UNKNOWN : FailureReason.code(status);
  }

  /** etcd checks permissions last, so that refusal has taken all the work of an answer. */
  boolean isServed() {
    return message != null || isAuthRefusal();
  }

  /**
   * Returns whether the response was larger than a probe accepts. Only a broken server does that.
   */
  boolean isTooLarge() {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && FailureReason.isResponseTooLarge(String.valueOf(status.getDescription()));
  }

  boolean isAuthRefusal() {
    return AUTH_REFUSALS.contains(status.getCode()) || code() == Code.USER_NOT_FOUND;
  }

  /**
   * Returns what this says about the member. The timer of a server or a proxy may end a probe
   * before ours does, with a reset of the stream or an error of its own. So a failure after a long
   * wait is a timeout, unless it has news of the leader.
   */
  ProbeResult result() {
    if (message instanceof StatusResponse reply
        && reply.getRaftTerm() != 0
        && reply.getLeader() == 0) {
      return ProbeResult.REFUSED; // its data gets older and older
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
