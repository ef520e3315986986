package dev.rondo.etcd.spring.connection;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Builds the {@link Etcd} client from the {@code rondo.etcd.*} properties and the application's
 * customizers.
 */
public final class EtcdFactory {
  private static final int DNS_PORT = 53;

  private final ConnectionBuilder<Etcd> builder = Etcd.builder();
  private final EtcdProperties properties;

  private EtcdFactory(EtcdProperties properties) {
    this.properties = properties;
  }

  /**
   * Returns a new client, without waiting for etcd. The caller must close the client.
   *
   * @param details supplies the endpoints, or null to take them from the properties
   * @param customizers applied after the customizers that {@code loader} finds in {@code
   *     spring.factories}
   */
  public static Etcd open(
      EtcdProperties properties,
      BundleTls tls,
      @Nullable EtcdConnectionDetails details,
      List<EtcdBuilderCustomizer> customizers,
      @Nullable ClassLoader loader) {
    PropertyRules.checkConfig(properties.config());
    var factory = new EtcdFactory(properties);
    if (details == null) {
      factory.setEndpoints();
    } else {
      factory.builder.endpoints(details.endpoints());
    }
    factory.setNetwork(tls);
    factory.setLogin();
    factory.setCalls();
    factory.customize(SpringFactoriesLoader.loadFactories(EtcdBuilderCustomizer.class, loader));
    factory.customize(customizers);
    return factory.build();
  }

  private void setEndpoints() {
    PropertyRules.checkEndpoints(properties);
    if (!properties.endpoints().isEmpty()) {
      // Spring has split the text at its commas, also inside brackets and quotes.
      set("endpoints", String.join(",", properties.endpoints()), builder::endpoints);
    }
    if (properties.discovery().isSet()) {
      set("discovery", properties.discovery(), records -> builder.discover(dnsSrv(records)));
    }
    if (properties.followMembers().enabled()) {
      set(
          "follow-members.interval",
          properties.followMembers().interval(),
          interval -> builder.followMembers(MemberSync.builder().interval(interval).build()));
    }
  }

  private static DnsSrv dnsSrv(EtcdProperties.SrvRecords records) {
    DnsSrv.Builder srv =
        records.domain() != null
            ? DnsSrv.builder(records.domain())
            : DnsSrv.builderForName(requireNonNull(records.recordName()));
    set("discovery.service-name", records.serviceName(), srv::serviceName);
    return srv.plaintext(records.plaintext()).build();
  }

  private void setNetwork(BundleTls tls) {
    builder.tlsSettingNames(
        "the truststore of the SSL bundle in rondo.etcd.ssl.bundle",
        "the keystore of the SSL bundle in rondo.etcd.ssl.bundle",
        "rondo.etcd.ssl.server-name");
    if (properties.ssl().isSet()) {
      set("ssl", tls, given -> builder.tls(given.current()));
    }
    if (!properties.dnsServers().isEmpty()) {
      set("dns-servers", properties.dnsServers(), this::setDnsServers);
    }
    builder.allowNewCluster(properties.allowNewCluster());
    set("http-proxy", properties.httpProxy(), builder::httpProxy);
    set(
        "max-connections-per-endpoint",
        properties.maxConnectionsPerEndpoint(),
        builder::maxConnectionsPerEndpoint);
    set("connect-timeout", properties.connectTimeout(), builder::connectTimeout);
    set("policy", properties.policy(), builder::policy);
    set(
        "liveness",
        properties.liveness(),
        times -> builder.liveness(times.threshold(), times.probe()));
    set("liveness.heartbeat", properties.liveness().heartbeat(), builder::heartbeat);
  }

  private void setDnsServers(List<String> servers) {
    builder.dnsServers(
        servers.stream().map(EtcdFactory::dnsServer).toArray(InetSocketAddress[]::new));
  }

  private static InetSocketAddress dnsServer(String address) {
    URI server = URI.create("//" + address);
    if (server.getHost() == null) {
      throw new IllegalArgumentException(
          "each DNS server must be an address with an optional port, such as 10.0.0.2,"
              + " 10.0.0.2:53 or [::1]:53");
    }
    return new InetSocketAddress(
        server.getHost(), server.getPort() < 0 ? DNS_PORT : server.getPort());
  }

  private void setLogin() {
    PropertyRules.checkLogin(properties);
    String user = properties.username();
    String userFile = properties.usernameFile();
    if (user != null) {
      set("username or password", properties.password(), password -> builder.user(user, password));
      set(
          "username or password-file",
          properties.passwordFile(),
          file -> builder.userFrom(user, Path.of(file)));
    } else if (userFile != null) {
      set(
          "username-file or password-file",
          properties.passwordFile(),
          file -> builder.userFrom(Path.of(userFile), Path.of(file)));
    }
    set("token", properties.token(), builder::token);
    set("token-file", properties.tokenFile(), file -> builder.tokenFrom(Path.of(file)));
  }

  private void setCalls() {
    var calls = properties.calls();
    builder.calls(call -> call.idempotent(calls.idempotent()).waitForReady(calls.waitForReady()));
    set("calls.batching", calls.batching(), on -> builder.calls(call -> call.batching(on)));
    set(
        "calls.exactly-once",
        calls.exactlyOnce(),
        on -> builder.calls(call -> call.exactlyOnce(on)));
    set("calls.timeout", calls.timeout(), timeout -> builder.calls(call -> call.timeout(timeout)));
    set("slot-prefix", properties.slotPrefix(), builder::slotPrefix);
    set("user-agent", properties.userAgent(), builder::userAgent);
    set("max-txn-ops", properties.maxTxnOps(), builder::maxTxnOps);
    set(
        "max-response-size",
        properties.maxResponseSize(),
        size -> builder.maxResponseBytes((int) Math.min(size.toBytes(), Integer.MAX_VALUE)));
  }

  private void customize(List<EtcdBuilderCustomizer> customizers) {
    customizers.forEach(customizer -> customizer.customize(builder));
  }

  private Etcd build() {
    try {
      return builder.build();
    } catch (IllegalStateException e) { // at this point, only the endpoints can still be invalid
      throw refused("endpoints", e);
    }
  }

  private static <T> void set(String name, @Nullable T value, Consumer<T> setter) {
    if (value == null) {
      return;
    }
    try {
      setter.accept(value);
    } catch (IllegalArgumentException e) {
      throw refused(name, e);
    }
  }

  /**
   * Reports that the builder has rejected a property. Copying the builder's message is safe,
   * because it never contains a password or a token.
   */
  private static EtcdConfigurationException refused(String name, RuntimeException reason) {
    return new EtcdConfigurationException(
        EtcdProperties.PREFIX + "." + name + ": " + reason.getMessage());
  }
}
