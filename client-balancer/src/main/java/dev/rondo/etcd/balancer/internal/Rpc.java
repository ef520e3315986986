package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/**
 * One of etcd's RPCs, and what the client must know to route and retry it. {@link Rpcs} lists them.
 *
 * @param operation its name in messages, such as {@code put}
 * @param method the gRPC method
 * @param header returns the header of a response
 * @param kind whether it may be retried
 * @param inWireClass returns a request in its class of {@code client-wire}, in which it is examined
 *     after a failure
 * @param maxResponseBytes limits a response further than the connection does
 * @param <Q> request
 * @param <R> response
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
     * Like {@link #REPEATABLE}, but the member may not respond to other requests until it is done.
     */
    BLOCKING,
    /**
     * Like {@link #REPEATABLE}, but any voter serves it, and spends much processor time on it even
     * if the client has given up. So it waits seconds at a member that may only be busy, is not
     * retried after a timeout, and is never taken for lost.
     */
    LOGIN,
    /**
     * Changes something, and is retried only if it was certainly not applied, or if the caller
     * allows it.
     */
    WRITE
  }

  /** How etcd serves an RPC. */
  public enum Trait {
    /**
     * A member without a leader must refuse it immediately (metadata {@code hasleader}). Without
     * this trait, a member serves it alone.
     */
    LEADER,
    /** Despite {@link #LEADER}, the member answers it alone, so it is no sign of a quorum. */
    WITHOUT_QUORUM,
    /** Learners serve it as well. */
    LEARNERS,
    /**
     * A quorum has confirmed the revision in the response header. Only the KV service guarantees
     * that. Other services return the revision of the member that served the request.
     */
    CONFIRMED_REVISION,
    /**
     * It puts or deletes keys, which is quick. Other changes, such as a compaction, may take long
     * while their member serves reads.
     */
    WRITES_KEYS,
    /**
     * It may be sent again while an earlier attempt is still on its way. etcd may refuse the retry
     * of other requests, such as a grant, if the first attempt was applied.
     */
    OVERLAPPING_ATTEMPTS
  }

  Rpc<Q, R> as(Idempotency other) {
    return new Rpc<>(operation, method, header, other, traits, inWireClass, maxResponseBytes);
  }

  /** Returns this RPC with further traits. */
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

  /** Returns this RPC for a caller that can ask for less if a response has more bytes than this. */
  public Rpc<Q, R> limitedTo(int bytes) {
    return new Rpc<>(operation, method, header, kind, traits, inWireClass, bytes);
  }

  /** Returns whether this RPC has the trait. */
  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns this RPC as a step of another operation, whose name its messages then have. */
  public Rpc<Q, R> named(String other) {
    return new Rpc<>(other, method, header, kind, traits, inWireClass, maxResponseBytes);
  }

  /** Returns this RPC for the same messages in other classes. */
  public <P, S> Rpc<P, S> withMessages(
      MethodDescriptor<P, S> same, Function<S, ResponseHeader> itsHeader) {
    if (!same.getFullMethodName().equals(method.getFullMethodName())) {
      throw new IllegalArgumentException(
          "method must be " + method.getFullMethodName() + ", was " + same.getFullMethodName());
    }
    return new Rpc<>(
        operation, same, itsHeader, kind, traits, Function.identity(), maxResponseBytes);
  }

  /** Returns this RPC for requests of another class, which {@code convert} turns into ours. */
  public Rpc<Q, R> examinedAs(Function<Q, ?> convert) {
    return new Rpc<>(operation, method, header, kind, traits, convert, maxResponseBytes);
  }

  /** Returns new headers for a call of this RPC. */
  public Metadata headers() {
    Metadata headers = new Metadata();
    if (has(Trait.LEADER)) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }
}
