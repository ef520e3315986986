package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.Patience.PATIENCE;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCredentials;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.NettySslContextServerCredentials;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC server on loopback that responds from a script, for responses that a real etcd sends
 * rarely or never.
 *
 * <pre>{@code
 * try (var server = ScriptedServer.start()) {
 *   server.on(KVGrpc.getRangeMethod(), (request, call) -> call.fail(Status.UNAVAILABLE));
 *   server.on(WatchGrpc.getWatchMethod(), (request, call) -> call.send(created));
 *   ...
 *   server.awaitReceived(2);
 *   assertThat(server.received(KVGrpc.getRangeMethod())).hasSize(1);
 * }
 * }</pre>
 *
 * <p>Calls of a method without a script fail with {@code UNIMPLEMENTED}. Status requests, which
 * clients send by themselves, are only recorded if they have a script. A script that does nothing
 * leaves its call open. Scripts can be replaced at any time. For each call, they run one at a time.
 * A restart keeps the recorded calls.
 *
 * <p>A client probes the quorum with a read whenever a call is late, which may happen in any test
 * on a busy machine. The server confirms these probes and does not record them, unless {@link
 * #scriptQuorumProbes} was called.
 */
public final class ScriptedServer implements AutoCloseable {
  /** Responds to a message of a call. A streaming call runs it once for each message. */
  @FunctionalInterface
  public interface Script<RequestT, ResponseT> {
    /**
     * Responds to {@code request}, or does nothing, which leaves the request without a response.
     */
    void received(RequestT request, ScriptedCall<RequestT, ResponseT> call);
  }

  /** Configures the address, the TLS settings and the limits of a server. */
  public static final class Builder {
    private String host = "127.0.0.1";
    private @Nullable CertificateFiles certificate; // null without TLS
    private @Nullable Path clientCa; // null to accept any client
    private List<String> protocols = List.of(); // empty for Netty's defaults
    private List<String> cipherSuites = List.of(); // empty for gRPC's defaults
    private int maxStreams = Integer.MAX_VALUE;

    private Builder() {}

    /** Sets the local address to listen on. The default is 127.0.0.1. */
    public Builder host(String host) {
      this.host = host;
      return this;
    }

    /** Enables TLS with this certificate, for any client. */
    public Builder tls(CertificateFiles certificate) {
      this.certificate = certificate;
      return this;
    }

    /** Refuses clients without a certificate that is signed by this CA; needs {@link #tls}. */
    public Builder clientAuth(Path ca) {
      this.clientCa = ca;
      return this;
    }

    /** Starts the server on a free port. */
    public ScriptedServer start() {
      return new ScriptedServer(this);
    }

    /** Restricts TLS to these versions, such as {@code TLSv1.3}; needs {@link #tls}. */
    public Builder protocols(String... protocols) {
      this.protocols = List.of(protocols);
      return this;
    }

    /** Restricts TLS to these cipher suites, by their JDK names; needs {@link #tls}. */
    public Builder cipherSuites(String... cipherSuites) {
      this.cipherSuites = List.of(cipherSuites);
      return this;
    }

    /** Limits the calls that are open on a connection at the same time. */
    public Builder maxStreams(int maxStreams) {
      this.maxStreams = maxStreams;
      return this;
    }

    private ServerCredentials credentials() {
      if (certificate == null) {
        return InsecureServerCredentials.create();
      }
      var files = certificate;
      var tls = GrpcSslContexts.forServer(files.certificate().toFile(), files.key().toFile());
      if (clientCa != null) {
        tls.trustManager(clientCa.toFile()).clientAuth(ClientAuth.REQUIRE);
      }
      if (!protocols.isEmpty()) {
        tls.protocols(protocols);
      }
      if (!cipherSuites.isEmpty()) {
        tls.ciphers(cipherSuites);
      }
      try {
        return NettySslContextServerCredentials.create(tls.build());
      } catch (SSLException e) {
        throw new IllegalArgumentException("cannot serve TLS with " + files, e);
      }
    }
  }

  private static final String STATUS = MaintenanceGrpc.getStatusMethod().getFullMethodName();

  static final String RANGE = KVGrpc.getRangeMethod().getFullMethodName();
  static final RangeRequest QUORUM_PROBE =
      RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).setCountOnly(true).build();

  private final String scheme;
  private final ServerCredentials credentials;
  private final int maxStreams;
  private final Map<String, ServerMethodDefinition<?, ?>> scripts = new ConcurrentHashMap<>();
  private final Map<String, Consumer<ScriptedCall<?, ?>>> openings = new ConcurrentHashMap<>();
  private final List<ScriptedCall<?, ?>> calls = new CopyOnWriteArrayList<>();
  private final List<Server> draining = new ArrayList<>(); // guarded by this
  // Not gRPC's shared executor, which would never end: a server with TLS borrows it for each
  // connection and never returns it. The tasks of a server that has ended can be discarded.
  private final ExecutorService executor =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          60,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          ScriptedServer::daemon,
          new ThreadPoolExecutor.DiscardPolicy());
  private final TcpProxy proxy; // keeps the port over all restarts
  private volatile boolean scriptsQuorumProbes;
  private Server server; // guarded by this; may have ended

  private ScriptedServer(Builder builder) {
    this.scheme = builder.certificate == null ? "http" : "https";
    this.credentials = builder.credentials();
    this.maxStreams = builder.maxStreams;
    this.server = startServer();
    this.proxy = TcpProxy.between(builder.host, "127.0.0.1", server.getPort());
  }

  /** Starts a server without TLS on a free port of 127.0.0.1. */
  public static ScriptedServer start() {
    return builder().start();
  }

  /** Returns a builder for a server with TLS, on another address or with a limit. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the URL of the server. A restart does not change it. */
  public String endpoint() {
    return scheme + "://" + proxy.authority();
  }

  /** Returns the port of the server. A restart does not change it. */
  public int port() {
    return proxy.port();
  }

  /** Sets the script of a method for calls that begin from now on. */
  public <RequestT, ResponseT> void on(
      MethodDescriptor<RequestT, ResponseT> method, Script<RequestT, ResponseT> script) {
    scripts.put(method.getFullMethodName(), definition(method, script));
  }

  /** Treats quorum probes like other reads from now on. */
  public void scriptQuorumProbes() {
    scriptsQuorumProbes = true;
  }

  /**
   * Sets an action that runs when a call of this method begins, before its first message. The
   * method also needs a script from {@link #on}.
   */
  @SuppressWarnings("unchecked") // calls of this method have its types
  public <RequestT, ResponseT> void onOpen(
      MethodDescriptor<RequestT, ResponseT> method,
      Consumer<ScriptedCall<RequestT, ResponseT>> opening) {
    openings.put(
        method.getFullMethodName(),
        call -> opening.accept((ScriptedCall<RequestT, ResponseT>) call));
  }

  /** Returns all received calls in the order of their arrival, including those without a script. */
  public List<ScriptedCall<?, ?>> calls() {
    return List.copyOf(calls);
  }

  /** Returns the calls of one method, in the order of their arrival. */
  @SuppressWarnings("unchecked") // calls of this method have its types
  public <RequestT, ResponseT> List<ScriptedCall<RequestT, ResponseT>> calls(
      MethodDescriptor<RequestT, ResponseT> method) {
    return calls.stream()
        .filter(call -> call.method().equals(method.getFullMethodName()))
        .map(call -> (ScriptedCall<RequestT, ResponseT>) call)
        .toList();
  }

  /** Returns the messages received for one method, ordered by call. */
  public <RequestT> List<RequestT> received(MethodDescriptor<RequestT, ?> method) {
    return calls(method).stream().flatMap(call -> call.requests().stream()).toList();
  }

  /**
   * Returns the number of calls that were cancelled by a client or by the end of its connection.
   */
  public long cancelledCalls() {
    return calls.stream().filter(ScriptedCall::isCancelled).count();
  }

  /** Waits until this many messages were received in total. */
  public void awaitReceived(int messages) {
    Polling.await(
        messages + " messages received by " + endpoint(),
        PATIENCE,
        () -> calls.stream().mapToInt(call -> call.requests().size()).sum() >= messages);
  }

  /** Waits until this many messages were received for one method. */
  public void awaitReceived(MethodDescriptor<?, ?> method, int messages) {
    Polling.await(
        messages + " messages received for " + method.getFullMethodName(),
        PATIENCE,
        () -> received(method).size() >= messages);
  }

  /** Returns the proxy for all connections, which can disconnect, delay and withhold them. */
  public TcpProxy proxy() {
    return proxy;
  }

  /**
   * Sends GOAWAY to the clients: open calls may complete, and new calls need a new connection,
   * which is accepted.
   */
  public synchronized void goAway() {
    var old = server;
    listen();
    old.shutdown();
    draining.add(old);
  }

  /** Resets all connections and refuses new ones, as if the server had crashed. */
  public synchronized void stop() {
    proxy.refuse();
    end();
  }

  /** Stops the server if it is running, and starts it on the same port. */
  public synchronized void restart() {
    stop();
    listen();
    proxy.heal();
  }

  @Override
  public synchronized void close() {
    proxy.close();
    end();
    executor.shutdown();
  }

  private static Thread daemon(Runnable task) {
    var thread = new Thread(task, "scripted-server");
    thread.setDaemon(true);
    return thread;
  }

  private void end() {
    draining.add(server);
    draining.forEach(Server::shutdownNow);
    try {
      for (var left : draining) {
        left.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    draining.clear();
  }

  private void listen() {
    server = startServer();
    proxy.retarget("127.0.0.1", server.getPort());
  }

  private Server startServer() {
    try {
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      return NettyServerBuilder.forAddress(address, credentials)
          .fallbackHandlerRegistry(new Scripts())
          .executor(executor)
          .maxInboundMessageSize(Integer.MAX_VALUE)
          .maxConcurrentCallsPerConnection(maxStreams)
          .build()
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a gRPC server", e);
    }
  }

  private <RequestT, ResponseT> ServerCall.Listener<RequestT> begin(
      ServerCall<RequestT, ResponseT> serverCall,
      Metadata headers,
      Script<RequestT, ResponseT> script) {
    var call = new ScriptedCall<>(serverCall, headers);
    boolean isRead = call.method().equals(RANGE); // only its request shows whether it is a probe
    if (!isRead && (!call.method().equals(STATUS) || scripts.containsKey(STATUS))) {
      calls.add(call);
    }
    serverCall.request(Integer.MAX_VALUE);
    openings.getOrDefault(call.method(), opened -> {}).accept(call);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(RequestT request) {
        if (QUORUM_PROBE.equals(request) && !scriptsQuorumProbes) {
          confirm(call);
          return;
        }
        call.add(request);
        if (isRead) {
          calls.add(call);
        }
        script.received(request, call);
      }

      @Override
      public void onHalfClose() {
        call.halfClosed();
      }

      @Override
      public void onCancel() {
        call.cancelled();
      }
    };
  }

  @SuppressWarnings("unchecked") // a call with a RangeRequest has a RangeResponse
  private static void confirm(ScriptedCall<?, ?> probe) {
    ((ScriptedCall<?, RangeResponse>) probe).reply(RangeResponse.getDefaultInstance());
  }

  private <RequestT, ResponseT> ServerMethodDefinition<RequestT, ResponseT> definition(
      MethodDescriptor<RequestT, ResponseT> method, Script<RequestT, ResponseT> script) {
    return ServerMethodDefinition.create(method, (call, headers) -> begin(call, headers, script));
  }

  private ServerMethodDefinition<byte[], byte[]> unscripted(String name) {
    var method =
        MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(name)
            .setRequestMarshaller(new RawBytes())
            .setResponseMarshaller(new RawBytes())
            .build();
    return definition(
        method,
        (request, call) ->
            call.fail(Status.UNIMPLEMENTED.withDescription("no script for " + name)));
  }

  /** Finds the current script for each call. */
  private final class Scripts extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      var script = scripts.get(name);
      return script != null ? script : unscripted(name);
    }
  }
}
