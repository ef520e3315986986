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
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Requests the status of members. Each request uses a new connection without proxies.
 *
 * <p>It trusts every certificate: verification is tested with real clients.
 */
final class StatusProbe {
  private static final long DEADLINE_MILLIS = 1000;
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
      return GrpcSslContexts.forClient()
          .trustManager(InsecureTrustManagerFactory.INSTANCE)
          .keyManager(client.certificate().toFile(), client.key().toFile())
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("cannot use " + client, e);
    }
  }

  Optional<StatusResponse> status(EtcdMember member) {
    return Optional.ofNullable(status(List.of(member)).get(member));
  }

  /**
   * Requests the status of all members in parallel. Omits those that do not respond within a
   * second.
   */
  Map<EtcdMember, StatusResponse> status(List<EtcdMember> members) {
    var questions = new LinkedHashMap<EtcdMember, PendingStatus>();
    var token = token();
    members.forEach(member -> questions.put(member, requestStatus(member, token)));
    var answers = new LinkedHashMap<EtcdMember, StatusResponse>();
    questions.forEach(
        (member, pendingStatus) ->
            pendingStatus.await().ifPresent(status -> answers.put(member, status)));
    return answers;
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
          .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
          .range(RangeRequest.newBuilder().setKey(ANY_KEY).build());
      return true;
    } catch (StatusRuntimeException e) {
      return false;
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

  private PendingStatus requestStatus(EtcdMember member, Metadata token) {
    var channel = channel(member);
    var stub =
        MaintenanceGrpc.newFutureStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
            .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
    return new PendingStatus(channel, stub.status(StatusRequest.getDefaultInstance()));
  }

  /** Returns headers with a token, or without one if no member issues one. */
  private Metadata token() {
    var headers = new Metadata();
    for (var member : loginMembers) {
      var channel = channel(member);
      try {
        var answer =
            AuthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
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

  private record PendingStatus(ManagedChannel channel, Future<StatusResponse> reply) {
    Optional<StatusResponse> await() {
      try {
        return Optional.of(reply.get());
      } catch (ExecutionException e) {
        return Optional.empty();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while asking for a status", e);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
