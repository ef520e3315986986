package dev.rondo.etcd.jetcd.settings;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning for each setting of jetcd's builder that the bridge ignores, or that may not work
 * as the user expects.
 */
final class UnusedSettings {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  /** A setting that the bridge ignores. {@code instead} describes what the client does instead. */
  private record Unused(String name, Function<ClientBuilder, Object> value, String instead) {}

  private static final List<Unused> UNUSED =
      List.of(
          new Unused(
              "retryDelay",
              ClientBuilder::retryDelay,
              "the client uses its own, shorter backoff between retries"),
          new Unused(
              "loadBalancerPolicy",
              ClientBuilder::loadBalancerPolicy,
              "writes go to the leader, and reads go to all members round-robin"),
          new Unused(
              "connectTimeout",
              ClientBuilder::connectTimeout,
              "each connection attempt times out after 3 s, and is then retried"),
          new Unused(
              "lazyInitialization",
              ClientBuilder::lazyInitialization,
              "the client connects in the background"),
          new Unused(
              "useVertx",
              ClientBuilder::isUsingVertx,
              "the client uses its own threads instead of Vert.x"));

  private UnusedSettings() {}

  static void log(ClientBuilder builder, GrpcTarget target) {
    ClientBuilder defaults = Client.builder();
    for (Unused setting : UNUSED) {
      if (!Objects.equals(setting.value.apply(builder), setting.value.apply(defaults))) {
        log.warn(
            "{} has no effect with Rondo: {}. You can remove the setting",
            setting.name,
            setting.instead);
      }
    }
    if (!BuilderSettings.hasLogin(builder)
        && (builder.user() != null || builder.password() != null)) {
      log.warn(
          "the client does not authenticate, because the user or the password is missing or empty;"
              + " set both or neither");
    }
    if (builder.discovery() && !target.isSrv()) {
      log.warn(
          "discovery has no effect, because the client was not given a DNS SRV name. Set exactly"
              + " one endpoint, such as _etcd-client._tcp.example.com, or turn discovery off");
    }
    if (target.isDns()) {
      log.warn(
          "a dns target is one endpoint: the client resolves its name with the system's DNS"
              + " servers, and connects to each member that it finds. No action is needed if the"
              + " name has an address for every member; otherwise list the members or use dns+srv");
    }
  }
}
