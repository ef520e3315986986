package dev.rondo.etcd.spring.connection;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.DeprecatedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.unit.DataSize;

/**
 * The properties of the starter. Spring's processor copies these descriptions for IDEs.
 *
 * <p>An empty value, as {@code ${USER:}} gives it, means "not set". The constructors see to that
 * for text. Spring does it for other types, but not for primitives, so there are none.
 *
 * @param endpoints URLs of the cluster's members.
 * @param dnsServers DNS servers, each as address or address:port. By default, those of the system.
 * @param httpProxy URL of an HTTP proxy for all endpoints.
 * @param allowNewCluster Whether most endpoints, or the only one, may bring another cluster id.
 * @param username Name to log in with.
 * @param usernameFile File with the name, read for each login. Needs a password file.
 * @param password Password to log in with.
 * @param passwordFile File with the password, read for each login.
 * @param token Token to send instead of logging in.
 * @param tokenFile File with the token, read again when etcd refuses the token.
 * @param slotPrefix Prefix of the helper keys of exactly-once writes. By default, "_rondo/slots/".
 * @param userAgent Name of the application in the user agent of calls.
 * @param maxTxnOps The servers' limit of operations in a transaction. By default, 128.
 * @param maxResponseSize Size of the largest response to accept. By default, half of the heap, and
 *     less than 2GB.
 * @param policy How calls are distributed over the endpoints. By default, "quickest".
 * @param maxConnectionsPerEndpoint Most connections for an endpoint that stands for several
 *     members. By default, 7.
 * @param connectTimeout Timeout for one attempt to connect to an endpoint. By default, 3s.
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

  /** Returns whether the import reads this property. The starter's others are read by beans. */
  public static boolean isNeededToImport(ConfigurationPropertyName name) {
    return ConfigurationPropertyName.of(PREFIX).isAncestorOf(name)
        && !Set.of("registry", "locks", "health")
            .contains(name.getElement(2, ConfigurationPropertyName.Form.UNIFORM));
  }

  /** Shows no value, because even a URL may contain a password. */
  @Override
  public String toString() {
    return "EtcdProperties";
  }

  /**
   * Finds the endpoints in DNS.
   *
   * @param domain Domain that has etcd's SRV records.
   * @param serviceName Name of one of several clusters in the domain.
   * @param recordName Whole name of the SRV records, instead of a domain.
   * @param plaintext Whether to use the endpoints without TLS.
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
   * Takes the endpoints from the member list.
   *
   * @param enabled Whether to follow the cluster's member list.
   * @param interval Time between two reads of the member list.
   */
  public record FollowMembers(
      @DefaultValue("false") Boolean enabled, @DefaultValue("1m") Duration interval) {}

  /**
   * The TLS settings.
   *
   * @param bundle Name of the SSL bundle with the trusted certificates and the client's own.
   * @param serverName Name to expect in all servers' certificates, instead of their hosts.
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
   * The default settings of calls.
   *
   * @param timeout Timeout of a call, with all its attempts.
   * @param idempotent Whether a write is retried although it may have been applied.
   * @param exactlyOnce Whether writes are retried like reads, and still applied at most once.
   * @param batching Whether concurrent calls of single keys may share a transaction.
   * @param waitForReady Whether a call waits while no endpoint is reachable.
   */
  public record CallDefaults(
      @DefaultValue("10s") Duration timeout,
      @DefaultValue("false") Boolean idempotent,
      @DefaultValue("false") Boolean exactlyOnce,
      @DefaultValue("false") Boolean batching,
      @DefaultValue("true") Boolean waitForReady) {}

  /**
   * Finds endpoints that do not respond.
   *
   * @param threshold Time without data, while a call waits, after which an endpoint is probed.
   * @param probe Time for the probe, after which the endpoint is disconnected.
   * @param heartbeat Time after which the member that serves the watches has to confirm again that
   *     it is current. By default, 1s.
   */
  public record Liveness(
      @DefaultValue("100ms") Duration threshold,
      @DefaultValue("500ms") Duration probe,
      @Nullable Duration heartbeat) {}

  /**
   * The health indicator.
   *
   * @param timeout Time within which the cluster must prove its quorum.
   */
  public record HealthCheck(@DefaultValue("1500ms") Duration timeout) {}

  /**
   * The import of configuration.
   *
   * @param enabled Whether spring.config.import reads etcd.
   * @param maxSize Limit for all imported keys and values together.
   * @param pollInterval Time without a change after which the keys are read again. By default,
   *     never.
   * @param watch Whether changes in etcd reach the running application by themselves.
   * @param sharedFolders Folders that are read besides the application's own. Later ones win. By
   *     default, "application".
   * @param profilesFirst Whether the folders of profiles override all other folders and the files
   *     of profiles. By default they do not, and a property that is hidden by that gets a warning.
   */
  public record Config(
      @DefaultValue("true") Boolean enabled,
      @DefaultValue("2MB") DataSize maxSize,
      @Nullable Duration pollInterval,
      @DefaultValue("true") Boolean watch,
      @DefaultValue List<String> sharedFolders,
      @Nullable Boolean profilesFirst) {
    public Config {
      sharedFolders = withoutEmpty(sharedFolders);
    }

    /** Returns the interval; null for no polls. */
    @Override
    @DeprecatedConfigurationProperty(
        reason =
            "Polling is not needed, because watches fail over from a member that is out of date,"
                + " and detect a restore from a backup. See rondo.etcd.liveness.heartbeat.")
    public @Nullable Duration pollInterval() {
      return pollInterval;
    }
  }
}
