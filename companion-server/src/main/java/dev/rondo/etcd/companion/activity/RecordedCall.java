package dev.rondo.etcd.companion.activity;

/**
 * A client's call, as seen by the member that received it. If the client retries a call, each
 * attempt is recorded as a separate call.
 *
 * @param member the name of the member that received the call
 * @param client the first 100 characters of the client's user agent; empty if the client sent none
 * @param method the gRPC method name without the service name, such as {@code Put}
 * @param startNanos the value of {@link System#nanoTime} when the request arrived
 * @param endNanos the value of {@link System#nanoTime} when the call ended. If the member delays
 *     its responses, this is the time at which the delayed response was sent. For a call that is
 *     still waiting, it is the time at which {@link CallRecording#waiting} listed the call.
 * @param status the name of a gRPC status code, or {@code WAITING} if the call has no response yet.
 *     The status is {@code CANCELLED} if the client cancelled the call or its deadline passed, and
 *     {@code UNAVAILABLE} if the member went down.
 * @param reason why the call failed, such as {@code etcdserver: no leader}; empty if the call has
 *     not failed. The text has at most 200 characters, and never contains a key or a value.
 */
public record RecordedCall(
    String member,
    String client,
    String method,
    long startNanos,
    long endNanos,
    String status,
    String reason) {

  /** Creates a recorded call with an empty {@code reason}. */
  public RecordedCall(
      String member, String client, String method, long startNanos, long endNanos, String status) {
    this(member, client, method, startNanos, endNanos, status, "");
  }

  /** Returns whether the call has ended with the status {@code OK}. */
  public boolean isOk() {
    return status.equals("OK");
  }
}
