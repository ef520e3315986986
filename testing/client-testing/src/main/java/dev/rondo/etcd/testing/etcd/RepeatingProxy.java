package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.RawBytes;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC proxy that tries a call again after {@code UNAVAILABLE}, as a service mesh does. It passes
 * on calls of one request and one response, and no watches. Thread-safe.
 */
public final class RepeatingProxy implements AutoCloseable {
  private static final int RETRIES = 2;
  private static final Status NO_LEADER =
      Status.UNAVAILABLE.withDescription("etcdserver: no leader");

  /** What happens to the first try of a transaction. */
  public enum FirstTry {
    /** Nothing but what the cluster does. */
    ORDINARY,
    /** It is applied, but its response is lost. The client gets that of the second try. */
    RESPONSE_LOST,
    /** It is held until {@link #sendLateTries}. The client gets the response to the second try. */
    LATE,
    /** It is held likewise, and the second try meets a member without a leader. */
    LATE_AND_RETRY_REFUSED
  }

  private final List<ManagedChannel> members;
  private final Server server;
  private final AtomicInteger turn = new AtomicInteger();
  private final Queue<Runnable> lateTries = new ConcurrentLinkedQueue<>();
  private volatile Function<TxnRequest, FirstTry> firstTries = txn -> FirstTry.ORDINARY;
  private volatile Runnable betweenTries = () -> {};

  /** Starts a proxy that uses these members in turn. */
  public RepeatingProxy(List<EtcdMember> members) {
    this.members = members.stream().map(RepeatingProxy::connect).toList();
    try {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .fallbackHandlerRegistry(new AllMethods())
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen", e);
    }
  }

  private static ManagedChannel connect(EtcdMember member) {
    URI url = URI.create(member.endpoint());
    return NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build();
  }

  /** Returns the URL for clients. */
  public String endpoint() {
    return "http://127.0.0.1:" + server.getPort();
  }

  /** Sets what happens to the first try of each transaction. */
  public void firstTries(Function<TxnRequest, FirstTry> choice) {
    firstTries = choice;
  }

  /** Sets what runs after a response was lost, before the second try. */
  public void betweenTries(Runnable action) {
    betweenTries = action;
  }

  /** Sends the tries that were held, and waits for their responses. */
  public void sendLateTries() {
    for (Runnable late = lateTries.poll(); late != null; late = lateTries.poll()) {
      late.run();
    }
  }

  private byte[] pass(MethodDescriptor<byte[], byte[]> method, Metadata headers, byte[] request) {
    Runnable unanswered =
        () -> {
          try {
            var unused = send(method, headers, request);
          } catch (StatusRuntimeException e) {
            // nobody waits for it
          }
        };
    FirstTry first = firstTry(method, request);
    if (first == FirstTry.RESPONSE_LOST) {
      unanswered.run();
      betweenTries.run();
    } else if (first != FirstTry.ORDINARY) {
      lateTries.add(unanswered);
    }
    if (first == FirstTry.LATE_AND_RETRY_REFUSED) {
      throw NO_LEADER.asRuntimeException();
    }
    for (int retries = 0; ; retries++) {
      try {
        return send(method, headers, request);
      } catch (StatusRuntimeException e) {
        if (retries == RETRIES || e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw e;
        }
      }
    }
  }

  private FirstTry firstTry(MethodDescriptor<?, ?> method, byte[] request) {
    var txn = KVGrpc.getTxnMethod();
    return method.getFullMethodName().equals(txn.getFullMethodName())
        ? firstTries.apply(txn.parseRequest(new ByteArrayInputStream(request)))
        : FirstTry.ORDINARY;
  }

  private byte[] send(MethodDescriptor<byte[], byte[]> method, Metadata headers, byte[] request) {
    Channel member =
        ClientInterceptors.intercept(
            members.get(Math.floorMod(turn.getAndIncrement(), members.size())),
            MetadataUtils.newAttachHeadersInterceptor(headers));
    try {
      return ClientCalls.blockingUnaryCall(member, method, CallOptions.DEFAULT, request);
    } catch (StatusRuntimeException e) {
      // grpc-java reports some broken connections as UNKNOWN. A service mesh reports UNAVAILABLE.
      throw e.getCause() instanceof IOException broken
          ? Status.UNAVAILABLE
              .withDescription("the connection to the member broke")
              .withCause(broken)
              .asRuntimeException()
          : e;
    }
  }

  private final class AllMethods extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      var method =
          MethodDescriptor.newBuilder(new RawBytes(), new RawBytes())
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(name)
              .build();
      return ServerMethodDefinition.create(method, this::answer);
    }

    private ServerCall.Listener<byte[]> answer(ServerCall<byte[], byte[]> call, Metadata headers) {
      call.request(1);
      return new ServerCall.Listener<>() {
        @Override
        public void onMessage(byte[] request) {
          try {
            byte[] response = pass(call.getMethodDescriptor(), headers, request);
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            call.close(Status.OK, new Metadata());
          } catch (StatusRuntimeException e) {
            call.close(e.getStatus(), new Metadata());
          }
        }
      };
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    members.forEach(ManagedChannel::shutdownNow);
  }
}
