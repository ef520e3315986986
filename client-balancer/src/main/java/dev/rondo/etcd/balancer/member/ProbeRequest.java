package dev.rondo.etcd.balancer.member;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC request that the client sends as a probe. The requests that a failover needs are
 * constants, so that the failover does not have to wait for their classes to load.
 */
record ProbeRequest<Q, R>(
    MethodDescriptor<Q, R> method,
    Q message,
    Supplier<Metadata> headers,
    Function<R, ResponseHeader> header) {
  /**
   * etcd's status request. Every member answers it, including a learner and a member without a
   * leader. Newer etcd versions may require a token.
   */
  static final ProbeRequest<?, StatusResponse> STATUS =
      of(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance());

  /**
   * An empty transaction. A voter answers it without contacting its peers, and needs no token,
   * because the transaction accesses no key.
   */
  static final ProbeRequest<?, TxnResponse> EMPTY_TXN =
      of(Rpcs.Kv.LOCAL_TXN, TxnRequest.getDefaultInstance());

  /** Like {@link #EMPTY_TXN}, but a member rejects this request if it has no leader. */
  static final ProbeRequest<?, TxnResponse> EMPTY_TXN_WITH_LEADER =
      of(Rpcs.Kv.READ_TXN, TxnRequest.getDefaultInstance());

  /** A linearizable read, which is used as the quorum probe. */
  static final ProbeRequest<?, RangeResponse> READ = of(Rpcs.Kv.GET, Rpcs.Kv.EMPTY_READ);

  /**
   * gRPC's standard health check, which etcd answers from memory and without authentication.
   * Protobuf's {@code Empty} and {@code Int32Value} have the same encoding as the health check's
   * messages, and using them avoids a dependency on {@code grpc-services}.
   */
  static final ProbeRequest<?, Int32Value> HEALTH_CHECK =
      new ProbeRequest<>(
          MethodDescriptor.newBuilder(
                  ProtoUtils.marshaller(Empty.getDefaultInstance()),
                  ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName("grpc.health.v1.Health/Check")
              .build(),
          Empty.getDefaultInstance(),
          Metadata::new,
          reply -> ResponseHeader.getDefaultInstance());

  private static final Metadata.Key<String> HEARTBEAT =
      Metadata.Key.of("rondo-heartbeat", Metadata.ASCII_STRING_MARSHALLER);

  /** Returns a request for the member list, which a member answers without needing a leader. */
  static ProbeRequest<?, MemberListResponse> memberList() {
    return of(Rpcs.Cluster.LOCAL_LIST, MemberListRequest.getDefaultInstance());
  }

  /**
   * Returns a watch heartbeat. This is a linearizable read with the header {@code rondo-heartbeat},
   * by which interceptors, proxies and the companion server can recognize it.
   */
  static ProbeRequest<?, RangeResponse> heartbeat(@Nullable ReadableKey readable) {
    RangeRequest read =
        readable == null
            ? Rpcs.Kv.EMPTY_READ
            : Rpcs.Kv.EMPTY_READ.toBuilder().setKey(readable.key()).build();
    return new ProbeRequest<>(
        Rpcs.Kv.GET.method(), read, ProbeRequest::heartbeatHeaders, READ.header());
  }

  private static Metadata heartbeatHeaders() {
    Metadata headers = Rpcs.Kv.GET.headers();
    headers.put(HEARTBEAT, "true");
    return headers;
  }

  private static <Q, R> ProbeRequest<Q, R> of(Rpc<Q, R> rpc, Q message) {
    return new ProbeRequest<>(rpc.method(), message, rpc::headers, rpc.header());
  }

  ProbeResponse<R> ended(@Nullable R reply, Status status, long took) {
    var known = reply == null ? ResponseHeader.getDefaultInstance() : header.apply(reply);
    return new ProbeResponse<>(reply, known, status, took);
  }

  ReadPath path() {
    return message instanceof RangeRequest ? ReadPath.QUORUM : ReadPath.LOCAL;
  }

  boolean isHealthCheck() {
    return message instanceof Empty;
  }
}
