package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/**
 * One of etcd's RPCs, and the rules for retrying it.
 *
 * @param operation its name in messages, such as {@code put}
 * @param method the gRPC method
 * @param header returns the header of a response
 * @param kind whether it may be retried
 * @param requiresLeader whether a member without a leader must refuse it immediately (metadata
 *     {@code hasleader}). True for all RPCs except those that a member serves alone.
 * @param isServedByLearners whether learners serve it
 * @param inWireClass returns a request in its class of {@code client-wire}, in which it is examined
 *     after a failure
 * @param <Q> request
 * @param <R> response
 */
public record Rpc<Q, R>(
    String operation,
    MethodDescriptor<Q, R> method,
    Function<R, ResponseHeader> header,
    Idempotency kind,
    boolean requiresLeader,
    boolean isServedByLearners,
    Function<Q, ?> inWireClass) {
  /** Creates an RPC that learners serve if it does not require a leader. */
  public Rpc(
      String operation,
      MethodDescriptor<Q, R> method,
      Function<R, ResponseHeader> header,
      Idempotency kind,
      boolean requiresLeader) {
    this(operation, method, header, kind, requiresLeader, !requiresLeader, Function.identity());
  }

  /** Returns this RPC for requests of another class, which {@code convert} turns into ours. */
  public Rpc<Q, R> examinedAs(Function<Q, ?> convert) {
    return new Rpc<>(operation, method, header, kind, requiresLeader, isServedByLearners, convert);
  }

  private static final String KV = KVGrpc.SERVICE_NAME + "/";
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Returns new headers for a call of this RPC. */
  public Metadata headers() {
    Metadata headers = new Metadata();
    if (requiresLeader) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }

  /**
   * Whether a quorum has confirmed the revision in the response header. Only the KV service
   * guarantees that. Other services return the revision of the member that served the request.
   */
  public boolean hasConfirmedRevision() {
    return requiresLeader && method.getFullMethodName().startsWith(KV);
  }

  /** Whether an RPC may be retried after an attempt with an unknown outcome. */
  public enum Idempotency {
    /** Changes nothing, so it may always be retried. */
    READ,
    /** Changes something, but applying it twice has the same effect as applying it once. */
    REPEATABLE,
    /**
     * Like {@link #REPEATABLE}, but the member may not respond to other requests until it is done.
     */
    BLOCKING,
    /**
     * Changes something, and is retried only if it was certainly not applied, or if the caller
     * allows it.
     */
    WRITE
  }

  /** Returns a read that requires a quorum. */
  public static <Q, R> Rpc<Q, R> read(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(operation, method, header, Idempotency.READ, true);
  }

  /**
   * Returns a read that a voting member serves alone, with or without a leader. Learners refuse it.
   */
  public static <Q, R> Rpc<Q, R> voterRead(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(
        operation, method, header, Idempotency.READ, false, false, Function.identity());
  }

  /** Returns a read that any member serves alone, with or without a leader, including learners. */
  public static <Q, R> Rpc<Q, R> localRead(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(operation, method, header, Idempotency.READ, false);
  }

  /** Returns a change that may be applied twice. */
  public static <Q, R> Rpc<Q, R> repeatable(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(operation, method, header, Idempotency.REPEATABLE, true);
  }

  /** Returns a change that must not be applied twice. */
  public static <Q, R> Rpc<Q, R> write(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(operation, method, header, Idempotency.WRITE, true);
  }
}
