package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.channel.EndpointSource;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.runtime.LibraryAdvice;
import dev.rondo.etcd.balancer.internal.runtime.LibraryCheck;
import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.member.RequiredMember;
import dev.rondo.etcd.balancer.observer.CallObserver;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the settings are consistent and the libraries are compatible, and then opens a
 * connection.
 */
final class ConnectionFactory {
  private ConnectionFactory() {}

  /** See {@link ConnectionBuilder#build}. */
  static Connection open(
      ConnectionSettings settings,
      EndpointSource source,
      @Nullable Tls tls,
      ConnectionListener listener,
      List<CallObserver> observers) {
    return open(settings, source, tls, listener, observers, null);
  }

  /**
   * Opens a connection.
   *
   * @param requiredMember the only member that the connection accepts, or null to accept any member
   */
  static GrpcConnection open(
      ConnectionSettings settings,
      EndpointSource source,
      @Nullable Tls tls,
      ConnectionListener listener,
      List<CallObserver> observers,
      @Nullable RequiredMember requiredMember) {
    for (Endpoint endpoint : source.fixed()) {
      checkTls(tls, endpoint.scheme(), endpoint);
      checkTcp("followMembers", source.members(), endpoint);
      checkTcp("httpProxy", settings.proxy(), endpoint);
    }
    Endpoints.checkNames(source.fixed(), tls);
    Environment environment = settings.environment();
    Scheduler scheduler = environment == null ? Scheduler.start() : environment.newScheduler();
    try {
      return NettyThreadLocals.removeAfter(
          () -> {
            LibraryCheck.run();
            if (requiredMember == null) { // otherwise, the client has checked and warned already
              checkPlaintext(settings, source); // needs Netty
            }
            return new GrpcConnection(
                settings, source, tls, listener, observers, requiredMember, scheduler);
          });
    } catch (LinkageError e) {
      scheduler.close();
      throw EtcdException.of(
          Code.INCOMPATIBLE_LIBRARY, WriteOutcome.NOT_APPLIED, "connect", LibraryAdvice.of(e), e);
    } catch (RuntimeException | Error e) { // for example, from the application's gRPC settings
      scheduler.close();
      throw e;
    }
  }

  /**
   * Checks that TLS settings are not combined with a plaintext scheme.
   *
   * @param given describes the endpoints in the error message
   */
  static void checkTls(@Nullable Tls tls, Endpoint.Scheme scheme, Object given) {
    if (tls != null && !scheme.isSecure()) {
      throw new IllegalStateException(
          "TLS settings need https or unixs endpoints, but the builder was given " + given);
    }
  }

  private static void checkTcp(String name, @Nullable Object setting, Endpoint endpoint) {
    if (setting != null && endpoint.scheme().isSocketFile()) {
      throw new IllegalStateException(
          name + " needs http or https endpoints, but the builder was given " + endpoint);
    }
  }

  /**
   * Rejects credentials without TLS unless the application has chosen plaintext, and otherwise
   * warns. Unix domain sockets are exempt, because their data does not leave the machine.
   */
  private static void checkPlaintext(ConnectionSettings settings, EndpointSource source) {
    Optional<String> violation = PlaintextRule.violation(settings, source);
    if (violation.isPresent()) {
      throw new IllegalStateException(violation.get());
    }
    UserCredentials user = settings.user();
    if (user != null && source.scheme() == Endpoint.Scheme.HTTP) {
      ConnectionLog.get()
          .warn(
              "{} is sent without TLS, where others may read it: use https endpoints", user.name());
    }
  }
}
