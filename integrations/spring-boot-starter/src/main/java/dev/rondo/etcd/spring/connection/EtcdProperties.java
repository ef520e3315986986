package dev.rondo.etcd.spring.connection;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.unit.DataSize;

/**
 * The starter's {@code rondo.etcd.*} properties. Spring's configuration processor copies the
 * parameter descriptions into the metadata that IDEs show, so they must be plain text.
 *
 * <p>An empty value, such as the result of {@code ${USER:}}, counts as not set. For strings, the
 * constructors implement that rule. Spring implements it for all other types except primitives,
 * which is why these records have no primitive components.
 *
 * @param endpoints URLs of the etcd members. The form host:port is also accepted.
 * @param dnsServers DNS servers to use, each as address or address:port. Defaults to the operating
 *     system's DNS servers.
 * @param httpProxy URL of an HTTP proxy through which the client connects to all endpoints.
 * @param allowNewCluster Whether to accept a new cluster ID, for example after a restore from a
 *     backup, once most members report it, or once the only member does. If false, all endpoints
 *     must report the new ID, and they must lead to at least two members.
 * @param username User name for password authentication.
 * @param usernameFile File that contains the user name. The client reads it each time it
 *     authenticates. Requires password-file.
 * @param password Password for password authentication.
 * @param passwordFile File that contains the password. The client reads it each time it
 *     authenticates.
 * @param token Authentication token to send instead of authenticating with a password.
 * @param tokenFile File that contains the authentication token. The client reads it again when etcd
 *     rejects the token.
 * @param slotPrefix Key prefix under which exactly-once writes store their helper keys. Defaults to
 *     "_rondo/slots/".
 * @param userAgent Application name to include in the user agent of calls, such as "shop/1.2".
 * @param maxTxnOps Maximum number of operations in a transaction. Set it to the value of
 *     --max-txn-ops on the etcd members. Defaults to 128.
 * @param maxResponseSize Size of the largest response that the client accepts. Defaults to half of
 *     the maximum heap size, capped at just under 2GB.
 * @param policy Load balancing policy, which decides which member gets each call. Defaults to
 *     "quickest".
 * @param maxConnectionsPerEndpoint Maximum number of TCP connections to an endpoint that is a load
 *     balancer for several members. Defaults to 7.
 * @param connectTimeout Timeout for one attempt to connect to an endpoint. Defaults to 3s.
 */
@ConfigurationProperties(EtcdProperties.PREFIX)
public record EtcdProperties(
    @DefaultValue List<String> endpoints,
    @DefaultValue SrvRecords discovery,
    @DefaultValue FollowMembers followMembers,
    @DefaultValue List<String> dnsServers,
    @Nullable String httpProxy,
    @DefaultValue("false") Boolean allowNewCluster,
    @DefaultValue Ssl ssl,
    @Nullable String username,
    @Nullable String usernameFile,
    @Nullable String password,
    @Nullable String passwordFile,
    @Nullable String token,
    @Nullable String tokenFile,
    @DefaultValue CallDefaults calls,
    @Nullable String slotPrefix,
    @Nullable String userAgent,
    @Nullable Integer maxTxnOps,
    @Nullable DataSize maxResponseSize,
    @Nullable PickPolicy policy,
    @DefaultValue Liveness liveness,
    @DefaultValue HealthCheck health,
    @DefaultValue Config config,
    @Nullable Integer maxConnectionsPerEndpoint,
    @Nullable Duration connectTimeout) {
  public static final String PREFIX = "rondo.etcd";

  public EtcdProperties {
    endpoints = withoutEmpty(endpoints);
    dnsServers = withoutEmpty(dnsServers);
    httpProxy = unlessEmpty(httpProxy);
    username = unlessEmpty(username);
    usernameFile = unlessEmpty(usernameFile);
    password = unlessEmpty(password);
    passwordFile = unlessEmpty(passwordFile);
    token = unlessEmpty(token);
    tokenFile = unlessEmpty(tokenFile);
    slotPrefix = unlessEmpty(slotPrefix);
    userAgent = unlessEmpty(userAgent);
  }

  /** Returns null for an empty value, which counts as not set. */
  public static @Nullable String unlessEmpty(@Nullable String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  private static List<String> withoutEmpty(List<String> texts) {
    return texts.stream().filter(text -> !text.isEmpty()).toList();
  }

  /**
   * Returns whether the configuration import needs this property before it can read etcd. That
   * applies to all {@code rondo.etcd.*} properties except {@code registry.*}, {@code locks.*} and
   * {@code health.*}, which beans read later.
   */
  public static boolean isNeededToImport(ConfigurationPropertyName name) {
    return ConfigurationPropertyName.of(PREFIX).isAncestorOf(name)
        && !Set.of("registry", "locks", "health")
            .contains(name.getElement(2, ConfigurationPropertyName.Form.UNIFORM));
  }

  /** Omits all values, because even a URL may contain a password. */
  @Override
  public String toString() {
    return "EtcdProperties";
  }

  /**
   * Properties for looking up the endpoints in DNS SRV records.
   *
   * @param domain Domain in whose DNS SRV records the client looks up the endpoints.
   * @param serviceName Name that selects one of several clusters in the domain. It is the value of
   *     the cluster's --discovery-srv-name.
   * @param recordName Full name of the DNS SRV records, as an alternative to the domain.
   * @param plaintext Whether to connect to the discovered endpoints without TLS.
   */
  public record SrvRecords(
      @Nullable String domain,
      @Nullable String serviceName,
      @Nullable String recordName,
      @DefaultValue("false") Boolean plaintext) {
    public SrvRecords {
      domain = unlessEmpty(domain);
      serviceName = unlessEmpty(serviceName);
      recordName = unlessEmpty(recordName);
    }

    public boolean isSet() {
      return domain != null || recordName != null;
    }
  }

  /**
   * Properties for updating the endpoints from the cluster's member list.
   *
   * @param enabled Whether to update the endpoints from the cluster's member list when members are
   *     added or replaced.
   * @param interval How often the client reads the member list.
   */
  public record FollowMembers(
      @DefaultValue("false") Boolean enabled, @DefaultValue("1m") Duration interval) {}

  /**
   * The TLS properties.
   *
   * @param bundle Name of the Spring SSL bundle that has the trusted certificates and, for mutual
   *     TLS, the client certificate.
   * @param serverName Name to verify in every member's certificate, instead of the host in the
   *     endpoint's URL.
   */
  public record Ssl(@Nullable String bundle, @Nullable String serverName) {
    public Ssl {
      bundle = unlessEmpty(bundle);
      serverName = unlessEmpty(serverName);
    }

    boolean isSet() {
      return bundle != null || serverName != null;
    }
  }

  /**
   * The default settings for all calls.
   *
   * @param timeout Timeout of a call, including all of its retries.
   * @param idempotent Whether to retry a write even if it may already have been applied. The write
   *     can then be applied twice.
   * @param exactlyOnce Whether to make writes exactly-once. The client then retries a write after a
   *     member failure, and etcd still applies it at most once. If unset, writes are exactly-once
   *     only behind an L7 proxy that the client recognizes, such as nginx or Envoy.
   * @param batching Whether the client may combine concurrent single-key calls into one
   *     transaction. Writes that are sent together share a revision. If unset, the client combines
   *     only gets.
   * @param waitForReady Whether calls wait, instead of failing, while no endpoint is reachable.
   */
  public record CallDefaults(
      @DefaultValue("10s") Duration timeout,
      @DefaultValue("false") Boolean idempotent,
      @Nullable Boolean exactlyOnce,
      @Nullable Boolean batching,
      @DefaultValue("true") Boolean waitForReady) {}

  /**
   * Properties for detecting a member that has stopped responding or is out of date.
   *
   * @param threshold How long a call can wait without any data from its member before the client
   *     sends a probe to check that the member still responds.
   * @param probe How long the client waits for the response to a probe before it disconnects from
   *     the member.
   * @param heartbeat Interval of the watch heartbeat, a small read that checks that the member that
   *     serves the watches is up to date. Defaults to 1s.
   */
  public record Liveness(
      @DefaultValue("100ms") Duration threshold,
      @DefaultValue("500ms") Duration probe,
      @Nullable Duration heartbeat) {}

  /**
   * Properties of the Actuator health indicator.
   *
   * @param timeout Timeout of the health indicator's quorum check. The status is DOWN if the check
   *     does not succeed within this time.
   */
  public record HealthCheck(@DefaultValue("1500ms") Duration timeout) {}

  /**
   * Properties for importing configuration from etcd with {@code spring.config.import=etcd:}.
   *
   * @param enabled Whether to import configuration from etcd if spring.config.import contains
   *     "etcd:".
   * @param maxSize Maximum total size of the imported keys and values.
   * @param watch Whether to watch etcd and apply changes while the application runs. If false, the
   *     keys are read at startup, and again when Spring Cloud refreshes the application.
   * @param sharedFolders Folders (key prefixes) to read in addition to the application's own
   *     folder, relative to the imported prefix. Later entries override earlier ones. Defaults to
   *     "application".
   * @param profilesFirst Whether profile folders in etcd, such as "config/shop,prod/", override all
   *     other folders and the application's profile-specific files. If not set, they do not, and
   *     the starter logs a warning for each property that is overridden as a result.
   */
  public record Config(
      @DefaultValue("true") Boolean enabled,
      @DefaultValue("2MB") DataSize maxSize,
      @DefaultValue("true") Boolean watch,
      @DefaultValue List<String> sharedFolders,
      @Nullable Boolean profilesFirst) {
    public Config {
      sharedFolders = withoutEmpty(sharedFolders);
    }
  }
}
