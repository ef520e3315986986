package dev.rondo.etcd.companion.activity;

/**
 * A call as its member saw it. If the client retries, each attempt is a call.
 *
 * @param member the name of the member
 * @param client the first 100 characters of the client's user agent; empty if it sent none
 * @param method the gRPC method without its service, such as {@code Put}
 * @param startNanos when the request arrived
 * @param endNanos when the call ended, which at a slow member is when its response left; if it
 *     still waits, when it was listed
 * @param status the name of a gRPC status code, or {@code WAITING}. It is {@code CANCELLED} if the
 *     client gave up or its deadline passed, and {@code UNAVAILABLE} if the member went down.
 * @param reason why the call failed, such as {@code etcdserver: no leader}; empty if it has not
 *     failed. It has at most 200 characters, and no key or value.
 */
public record RecordedCall(
    String member,
    String client,
    String method,
    long startNanos,
    long endNanos,
    String status,
    String reason) {

  /** Describes a call without a reason. */
  public RecordedCall(
      String member, String client, String method, long startNanos, long endNanos, String status) {
    this(member, client, method, startNanos, endNanos, status, "");
  }

  /** Returns whether the call has ended with the status {@code OK}. */
  public boolean isOk() {
    return status.equals("OK");
  }
}
