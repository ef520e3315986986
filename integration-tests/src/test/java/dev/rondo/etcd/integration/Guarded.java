package dev.rondo.etcd.integration;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A cluster with authentication. Its users are {@code root}, and {@code alice}, who may read and
 * write keys under {@code a/} and read keys under {@code public/}.
 */
public final class Guarded implements AutoCloseable {
  public static final String ROOT = "root";
  public static final String ROOT_PASSWORD = "root's password";
  public static final String ALICE = "alice";
  public static final String ALICE_PASSWORD = "alice's password";

  public final EtcdCluster cluster;

  private final @Nullable Tls tls;

  private Guarded(EtcdCluster cluster, @Nullable Tls tls) {
    this.tls = tls;
    this.cluster = cluster;
  }

  public static Guarded start(EtcdBackend backend) {
    return start(backend.cluster());
  }

  public static Guarded start(EtcdClusterBuilder builder) {
    return guard(unguarded(builder));
  }

  /** Adds the users to a cluster, and turns its authentication on. */
  public static Guarded guard(EtcdCluster cluster) {
    return guard(cluster, null);
  }

  /** As {@link #guard(EtcdCluster)}, with these settings for all clients. */
  public static Guarded guard(EtcdCluster cluster, @Nullable Tls tls) {
    Guarded guarded = new Guarded(cluster, tls);
    try (Etcd etcd = guarded.client().build()) {
      var auth = etcd.auth();
      auth.addUser(ROOT, ROOT_PASSWORD);
      auth.grantRole(ROOT, "root");
      auth.addRole("a");
      auth.grantPermission("a", Permission.readWrite(KeyRange.prefix("a/")));
      auth.grantPermission("a", Permission.read(KeyRange.prefix("public/")));
      auth.addUser(ALICE, ALICE_PASSWORD);
      auth.grantRole(ALICE, "a");
      auth.enable();
      guarded.cluster.logIn(ROOT, ROOT_PASSWORD);
    } catch (RuntimeException e) {
      guarded.close();
      throw e;
    }
    return guarded;
  }

  /**
   * Starts a cluster whose authentication is still off. It hashes passwords as fast as etcd allows.
   */
  public static EtcdCluster unguarded(EtcdClusterBuilder builder) {
    return builder.flag("--bcrypt-cost=4").start();
  }

  public ConnectionBuilder<Etcd> client() {
    var builder = Etcd.builder().endpoints(cluster.endpoints());
    return tls == null ? builder : builder.tls(tls);
  }

  /** Logs in at a member without TLS, and without the client. */
  public static String aliceToken(EtcdMember member) {
    URI endpoint = URI.create(member.endpoint());
    ManagedChannel channel =
        Grpc.newChannelBuilder(endpoint.getAuthority(), InsecureChannelCredentials.create())
            .build();
    try {
      return AuthGrpc.newBlockingStub(channel)
          .authenticate(
              AuthenticateRequest.newBuilder().setName(ALICE).setPassword(ALICE_PASSWORD).build())
          .getToken();
    } finally {
      channel.shutdownNow();
    }
  }

  public Etcd root() {
    return client().user(ROOT, ROOT_PASSWORD).build();
  }

  public Etcd alice() {
    return client().user(ALICE, ALICE_PASSWORD).build();
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** Counts the logins of a client, and can make them fail. */
  public static final class Logins implements ClientInterceptor {
    private final RequestCounter sent = RequestCounter.ofCalls(AuthGrpc.getAuthenticateMethod());
    private volatile boolean isLosing;

    public int count() {
      return sent.count();
    }

    /** Makes logins fail immediately without a response. */
    public void lose(boolean losing) {
      isLosing = losing;
    }

    public GrpcTuning tuning() {
      return GrpcTuning.builder().interceptor(this).build();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (isLosing && method.equals(AuthGrpc.getAuthenticateMethod())) {
        return next.newCall(method, options.withDeadlineAfter(0, TimeUnit.SECONDS));
      }
      return sent.interceptCall(method, options, next);
    }
  }
}
