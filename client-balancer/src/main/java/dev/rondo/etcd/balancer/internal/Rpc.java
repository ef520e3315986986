package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Describes one of etcd's RPCs, with everything that the client needs to know to route and retry
 * it. {@link Rpcs} contains the instances.
 *
 * @param operation the name of the operation in error messages, such as {@code put}
 * @param method the gRPC method
 * @param header extracts the header from a response
 * @param kind whether the RPC may be retried
 * @param inWireClass converts a request to the corresponding message class of {@code client-wire}.
 *     After a failure, the client examines the request in that form to interpret the error.
 * @param maxResponseBytes a limit on the response size for this RPC, which applies if it is lower
 *     than the connection's limit
 * @param <Q> the request type
 * @param <R> the response type
 */
public record Rpc<Q, R>(
    String operation,
    MethodDescriptor<Q, R> method,
    Function<R, ResponseHeader> header,
    Idempotency kind,
    Set<Trait> traits,
    Function<Q, ?> inWireClass,
    int maxResponseBytes) {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Whether an RPC may be retried after an attempt with an unknown outcome. */
  public enum Idempotency {
    /** Changes nothing, so it may always be retried. */
    READ,
    /** Changes something, but applying it twice has the same effect as applying it once. */
    REPEATABLE,
    /**
     * Like {@link #REPEATABLE}, but the member may not respond to other requests while it processes
     * this one. Defragmentation is such a request.
     */
    BLOCKING,
    /**
     * An authentication request. It is safe to repeat like {@link #REPEATABLE}, but expensive: the
     * member, which can be any voting member, spends a lot of CPU time on hashing the password,
     * even if the client has given up. So the client waits several seconds for a member that may
     * only be busy, and does not retry the request after a timeout. A slow response alone does not
     * make the client treat the request as lost, but a change of the leader can.
     */
    LOGIN,
    /**
     * Changes something, and must not be applied twice. The request is retried only if it was
     * certainly not applied, or if the caller has declared it idempotent.
     */
    WRITE
  }

  /** Properties that describe how etcd serves an RPC. */
  public enum Trait {
    /**
     * The RPC needs a leader. The client sends the {@code hasleader} metadata, so that a member
     * without a leader rejects the request immediately. An RPC without this trait is served by one
     * member on its own.
     */
    LEADER,
    /**
     * Although the RPC has the trait {@link #LEADER}, the member answers without consulting the
     * other members. A response therefore does not prove that the member has a quorum.
     */
    WITHOUT_QUORUM,
    /** Learners (non-voting members) can serve the RPC too. */
    LEARNERS,
    /**
     * A quorum has confirmed the revision in the response header. Only the KV service guarantees
     * that. Other services return the revision of the member that served the request.
     */
    CONFIRMED_REVISION,
    /**
     * The RPC is a linearizable read whose caller uses the stored data in the response, so the
     * client must not return a response that may be damaged.
     */
    RETURNS_DATA,
    /**
     * The RPC puts or deletes keys, which is normally fast. Other changes, such as a compaction,
     * may take a long time on a member that is healthy and keeps serving reads.
     */
    WRITES_KEYS,
    /**
     * The request may be sent again while an earlier attempt is still in flight. For other
     * requests, such as a lease grant, this is avoided because etcd may reject the retry if the
     * first attempt has been applied.
     */
    OVERLAPPING_ATTEMPTS,
    /**
     * The request is a transaction that stands for the gets of several callers. It is hedged like
     * one get, but retried only once after an error that is not etcd's own. If the caller gives up
     * after it has been sent, it is cancelled only once the response begins, because etcd logs an
     * error with a stack trace for a transaction that is cancelled while it runs.
     */
    BATCH_OF_GETS,
    /**
     * The request must not pass through an L7 proxy, which might repeat it. If the picker chooses a
     * connection through such a proxy, the call fails unsent, with {@code CANCELLED}.
     */
    DIRECT_ONLY
  }

  Rpc<Q, R> as(Idempotency other) {
    return new Rpc<>(operation, method, header, other, traits, inWireClass, maxResponseBytes);
  }

  /** Returns a copy of this RPC with additional traits. */
  Rpc<Q, R> with(Trait first, Trait... rest) {
    Set<Trait> all = EnumSet.of(first, rest);
    all.addAll(traits);
    return new Rpc<>(
        operation,
        method,
        header,
        kind,
        Collections.unmodifiableSet(all),
        inWireClass,
        maxResponseBytes);
  }

  /**
   * Returns a copy of this RPC that fails if a response is larger than {@code bytes}. This is for
   * callers that can then ask for less data.
   */
  public Rpc<Q, R> limitedTo(int bytes) {
    return new Rpc<>(operation, method, header, kind, traits, inWireClass, bytes);
  }

  /** Returns a copy of this RPC with the trait {@link Trait#DIRECT_ONLY}. */
  public Rpc<Q, R> directOnly() {
    return with(Trait.DIRECT_ONLY);
  }

  /**
   * Returns a copy of this RPC whose response is returned even if it is outdated or may be damaged.
   * The requests that check another response use it.
   */
  public Rpc<Q, R> unchecked() {
    return without(Trait.CONFIRMED_REVISION).without(Trait.RETURNS_DATA);
  }

  Rpc<Q, R> without(Trait trait) {
    Set<Trait> rest = EnumSet.noneOf(Trait.class);
    rest.addAll(traits);
    rest.remove(trait);
    return new Rpc<>(
        operation,
        method,
        header,
        kind,
        Collections.unmodifiableSet(rest),
        inWireClass,
        maxResponseBytes);
  }

  /** Returns whether this RPC has the trait. */
  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /**
   * Returns a copy of this RPC that has the operation name {@code other} in error messages. Use
   * this method when the RPC is a step of another operation.
   */
  public Rpc<Q, R> named(String other) {
    return new Rpc<>(other, method, header, kind, traits, inWireClass, maxResponseBytes);
  }

  /**
   * Returns a copy of this RPC that uses different Java classes for the same protobuf messages,
   * such as jetcd's generated classes.
   */
  public <P, S> Rpc<P, S> withMessages(
      MethodDescriptor<P, S> same, Function<S, ResponseHeader> itsHeader) {
    if (!same.getFullMethodName().equals(method.getFullMethodName())) {
      throw new IllegalArgumentException(
          "internal error: method must be "
              + method.getFullMethodName()
              + ", but was "
              + same.getFullMethodName()
              + "; this is a bug in Rondo");
    }
    return new Rpc<>(
        operation, same, itsHeader, kind, traits, Function.identity(), maxResponseBytes);
  }

  /**
   * Returns a copy of this RPC that uses {@code convert} as its {@link #inWireClass} function. This
   * is needed if the requests are not instances of the {@code client-wire} classes.
   */
  public Rpc<Q, R> examinedAs(Function<Q, ?> convert) {
    return new Rpc<>(operation, method, header, kind, traits, convert, maxResponseBytes);
  }

  /** Returns new gRPC request headers for one call of this RPC. */
  public Metadata headers() {
    Metadata headers = new Metadata();
    if (has(Trait.LEADER)) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }
}
