package dev.rondo.etcd.testing.etcd;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Requests the status of members. Each request uses a new connection without proxies.
 *
 * <p>It trusts every certificate: verification is tested with real clients.
 */
final class StatusProbe {
  /** The timeout for callers that ask again. */
  static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for callers that ask only once. It outlasts a stall of a busy machine. */
  static final Duration SINGLE_TIMEOUT = Duration.ofSeconds(10);

  private static final long RETRY_DELAY_MILLIS = 10;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final ByteString ANY_KEY = ByteString.copyFromUtf8("probe");

  private final @Nullable SslContext tls; // null without TLS
  private volatile List<EtcdMember> loginMembers =
      List.of(); // to request a token from; empty if no login is needed
  private volatile AuthenticateRequest login = AuthenticateRequest.getDefaultInstance();

  StatusProbe(Optional<Certificates> certificates) {
    this.tls = certificates.map(StatusProbe::trustingAll).orElse(null);
  }

  void logIn(List<EtcdMember> voters, String user, String password) {
    login = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    loginMembers = List.copyOf(voters);
  }

  private static SslContext trustingAll(Certificates certificates) {
    var client = certificates.client();
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
          .trustManager(InsecureTrustManagerFactory.INSTANCE)
          .keyManager(client.certificate().toFile(), client.key().toFile())
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("cannot use " + client, e);
    }
  }

  /**
   * Requests the status of one member.
   *
   * @throws IllegalStateException with the reason, if there is none within the timeout
   */
  StatusResponse status(EtcdMember member, Duration timeout) {
    try {
      return requestStatus(member, token(timeout), timeout).await();
    } catch (ExecutionException e) {
      var reason = Status.fromThrowable(e).asException();
      throw new IllegalStateException(
          member.name() + " does not answer: " + reason.getMessage(), e);
    }
  }

  /** Requests the status of all members in parallel. Omits those that report none in time. */
  Map<EtcdMember, StatusResponse> status(List<EtcdMember> members, Duration timeout) {
    var questions = new LinkedHashMap<EtcdMember, PendingStatus>();
    var token = token(timeout);
    members.forEach(member -> questions.put(member, requestStatus(member, token, timeout)));
    var answers = new LinkedHashMap<EtcdMember, StatusResponse>();
    for (var question : questions.entrySet()) {
      try {
        answers.put(question.getKey(), question.getValue().await());
      } catch (ExecutionException e) {
        // the caller decides whether the others suffice
      }
    }
    return answers;
  }

  String metrics(EtcdMember member) {
    try {
      var page = URI.create(member.directEndpoint() + "/metrics").toURL().openConnection();
      page.setReadTimeout((int) SINGLE_TIMEOUT.toMillis());
      if (page instanceof HttpsURLConnection secure && tls instanceof JdkSslContext jdk) {
        secure.setSSLSocketFactory(jdk.context().getSocketFactory());
      }
      try (var text = page.getInputStream()) {
        return new String(text.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the metrics of " + member, e);
    }
  }

  /** Returns whether a member responds to a linearizable read within a second. */
  boolean isServing(EtcdMember member) {
    return isServing(member.directEndpoint());
  }

  /** Returns whether the server at this URL responds to a linearizable read within a second. */
  boolean isServing(String endpoint) {
    var channel = channel(endpoint);
    try {
      KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .range(RangeRequest.newBuilder().setKey(ANY_KEY).build());
      return true;
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode(); // etcd checks the user once it is up to date
      return code == Status.Code.INVALID_ARGUMENT || code == Status.Code.PERMISSION_DENIED;
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel channel(EtcdMember member) {
    return channel(member.directEndpoint());
  }

  private ManagedChannel channel(String endpoint) {
    var url = URI.create(endpoint);
    var builder = NettyChannelBuilder.forAddress(url.getHost(), url.getPort());
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  private PendingStatus requestStatus(EtcdMember member, Metadata token, Duration timeout) {
    var channel = channel(member);
    var stub =
        MaintenanceGrpc.newFutureStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    return new PendingStatus(channel, stub, stub.status(StatusRequest.getDefaultInstance()));
  }

  /** Returns headers with a token, or without one if no member issues one. */
  private Metadata token(Duration timeout) {
    var headers = new Metadata();
    for (var member : loginMembers) {
      if (member.isDown()) {
        continue;
      }
      var channel = channel(member);
      try {
        var answer =
            AuthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .authenticate(login);
        headers.put(TOKEN, answer.getToken());
        return headers;
      } catch (StatusRuntimeException e) {
        // the next member may issue one, and older versions of etcd report their status without it
      } finally {
        channel.shutdownNow();
      }
    }
    return headers;
  }

  private record PendingStatus(
      ManagedChannel channel,
      MaintenanceGrpc.MaintenanceFutureStub stub,
      Future<StatusResponse> firstReply) {
    StatusResponse await() throws ExecutionException {
      try {
        return awaitAcceptedToken();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while asking for a status", e);
      } finally {
        channel.shutdownNow();
      }
    }

    /**
     * A member refuses a token until it has applied the login that another member has confirmed. It
     * would refuse a new token for the same reason, so it gets the same one again, until the
     * deadline of the stub.
     */
    private StatusResponse awaitAcceptedToken() throws ExecutionException, InterruptedException {
      var reply = firstReply;
      while (true) {
        try {
          return reply.get();
        } catch (ExecutionException e) {
          if (Status.fromThrowable(e).getCode() != Status.Code.UNAUTHENTICATED) {
            throw e;
          }
        }
        Thread.sleep(RETRY_DELAY_MILLIS);
        reply = stub.status(StatusRequest.getDefaultInstance());
      }
    }
  }
}
