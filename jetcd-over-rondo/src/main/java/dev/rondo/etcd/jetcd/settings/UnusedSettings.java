package dev.rondo.etcd.jetcd.settings;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a line for each setting of jetcd's builder that does not do what its name says. */
final class UnusedSettings {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private record Unused(String name, Function<ClientBuilder, Object> value, String instead) {}

  private static final List<Unused> UNUSED =
      List.of(
          new Unused("retryDelay", ClientBuilder::retryDelay, "calls are retried sooner"),
          new Unused(
              "loadBalancerPolicy",
              ClientBuilder::loadBalancerPolicy,
              "writes go to the leader, and reads to all members in turn"),
          new Unused(
              "connectTimeout",
              ClientBuilder::connectTimeout,
              "an endpoint has three seconds, and is then tried again"),
          new Unused(
              "lazyInitialization",
              ClientBuilder::lazyInitialization,
              "the client connects in the background"),
          new Unused("useVertx", ClientBuilder::isUsingVertx, "the client has threads of its own"));

  private UnusedSettings() {}

  static void log(ClientBuilder builder, GrpcTarget target) {
    ClientBuilder defaults = Client.builder();
    for (Unused setting : UNUSED) {
      if (!Objects.equals(setting.value.apply(builder), setting.value.apply(defaults))) {
        log.warn("{} has no effect over Rondo: {}", setting.name, setting.instead);
      }
    }
    if (!BuilderSettings.hasLogin(builder)
        && (builder.user() != null || builder.password() != null)) {
      log.warn("the client does not log in: it needs both a user and a password");
    }
    if (builder.sslContext() == null) {
      logWithoutTls(builder, target);
    }
    if (builder.discovery() && !target.isSrv()) {
      log.warn("discovery has no effect: it needs one name such as _etcd-client._tcp.example.com");
    }
    if (target.isDns()) {
      log.warn(
          "a dns target is one endpoint, whose addresses the system's DNS servers give and are tried in turn: for a faster failover, list the members or use dns+srv");
    }
  }

  private static void logWithoutTls(ClientBuilder builder, GrpcTarget target) {
    if (Stream.concat(Stream.of(target.scheme()), builder.endpoints().stream().map(URI::getScheme))
        .anyMatch("https"::equalsIgnoreCase)) {
      log.warn("https endpoints are used without TLS, as by jetcd: set an sslContext");
    }
  }
}
