package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.channel.EndpointSource;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.regex.Pattern;

/**
 * Settings for discovering the endpoints of a cluster through DNS SRV records. Pass them to {@link
 * ConnectionBuilder#discover}, for example as {@code discover(DnsSrv.of("example.com"))}.
 * Immutable.
 *
 * <p>The client looks up {@code _etcd-client-ssl._tcp} in the domain, or {@code _etcd-client._tcp}
 * if you set {@link Builder#plaintext}. It uses only one of these two services, because all
 * endpoints of a connection have the same scheme. The application has to choose the service,
 * because DNS responses can be forged and must not decide whether passwords are encrypted. The
 * client looks up the other service only to mention it in an error message.
 *
 * <p>The client starts with the endpoints that have the lowest priority value. While none of them
 * is connected, it adds the endpoints with the next higher value, and it removes those again once a
 * preferred endpoint is connected. The weights in the SRV records have no effect.
 *
 * <p>With TLS, if an SRV target is inside the domain, its certificate is verified against the
 * target's host name. The certificate of any other target must be valid for the domain itself,
 * whichever CA has issued it. Otherwise a forged DNS response could lead the client to any server
 * with a certificate from a trusted CA. If {@link Tls.Builder#serverName} is set, all targets are
 * verified against that name instead.
 *
 * <p>The client looks the records up again when their TTL (time to live) has expired, but no sooner
 * than 5 s and no later than one hour after the previous lookup. While an endpoint is disconnected,
 * it looks them up every 5 s. If a lookup fails or returns no endpoints, the client keeps its
 * current endpoints.
 */
public final class DnsSrv {
  private static final int LONGEST_NAME = 253;
  private static final Pattern DOMAIN =
      Pattern.compile("[\\p{Alnum}_-]{1,63}(\\.[\\p{Alnum}_-]{1,63})*");
  private static final Pattern SERVICE_NAME = Pattern.compile("[\\p{Alnum}-]{1,40}");

  /**
   * Matches the service and protocol labels at the start of a record name, such as {@code
   * _client._tcp.}.
   */
  private static final Pattern SERVICE_LABELS = Pattern.compile("^(_[^.]*\\.){1,2}");

  private final String domain;
  private final String serviceName;
  private final boolean isWholeName;
  private final boolean isPlaintext;

  private DnsSrv(Builder builder) {
    this.domain = builder.domain;
    this.serviceName = builder.serviceName;
    this.isWholeName = builder.isWholeName;
    this.isPlaintext = builder.plaintext;
  }

  /**
   * Returns settings that discover the TLS endpoints in {@code domain}.
   *
   * @throws IllegalArgumentException if {@code domain} is not a valid domain name
   */
  public static DnsSrv of(String domain) {
    return builder(domain).build();
  }

  /**
   * Returns a builder for settings that use etcd's standard SRV records in {@code domain}.
   *
   * @param domain a domain such as {@code example.com}. Search domains are never appended to it.
   * @throws IllegalArgumentException if {@code domain} is not a valid domain name
   */
  public static Builder builder(String domain) {
    return new Builder(domain, false);
  }

  /**
   * Returns a builder for SRV records that do not follow etcd's naming convention, such as the
   * records of a headless Service in Kubernetes.
   *
   * @param name the full record name, such as {@code _client._tcp.etcd.default.svc.cluster.local}.
   *     For certificate verification, the domain is the part after the service and protocol labels,
   *     which are the labels that begin with an underscore.
   * @throws IllegalArgumentException if {@code name} is not a valid DNS name
   */
  public static Builder builderForName(String name) {
    return new Builder(name, true);
  }

  Endpoint.Scheme scheme() {
    return isPlaintext ? Endpoint.Scheme.HTTP : Endpoint.Scheme.HTTPS;
  }

  /** Returns the record names to look up. Each connection needs its own instance of the result. */
  EndpointSource.Srv source() {
    String targetDomain = isWholeName ? SERVICE_LABELS.matcher(domain).replaceFirst("") : domain;
    return new EndpointSource.Srv(
        service(isPlaintext), service(!isPlaintext), new SrvDomain(targetDomain));
  }

  private String service(boolean clear) {
    if (isWholeName) {
      return domain;
    }
    String suffix = serviceName.isEmpty() ? "" : "-" + serviceName;
    return (clear ? "_etcd-client" : "_etcd-client-ssl") + suffix + "._tcp." + domain;
  }

  @Override
  public String toString() {
    return "DnsSrv[" + service(isPlaintext) + "]";
  }

  /** Builds a {@link DnsSrv}. Not thread-safe. */
  public static final class Builder {
    private final String domain;
    private final boolean isWholeName;
    private String serviceName = "";
    private boolean plaintext;

    private Builder(String domain, boolean isWholeName) {
      String name = Required.text("domain", domain).replaceFirst("\\.$", "");
      if (name.length() > LONGEST_NAME || !DOMAIN.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "domain must be a name such as example.com, but was " + UrlText.quoted(domain));
      }
      this.domain = name;
      this.isWholeName = isWholeName;
    }

    /**
     * Selects one of several clusters in a domain. The client then looks up {@code
     * _etcd-client-ssl-<serviceName>} or {@code _etcd-client-<serviceName>}. This setting
     * corresponds to etcd's {@code --discovery-srv-name} flag.
     *
     * @param serviceName 1 to 40 letters, digits and hyphens
     * @throws IllegalStateException if this builder came from {@link DnsSrv#builderForName}
     */
    public Builder serviceName(String serviceName) {
      if (isWholeName) {
        throw new IllegalStateException(
            "serviceName cannot be combined with builderForName, which already sets the full record"
                + " name "
                + domain);
      }
      String name = Required.text("serviceName", serviceName);
      if (!SERVICE_NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "serviceName must be 1 to 40 letters, digits and hyphens, but was "
                + UrlText.quoted(serviceName));
      }
      this.serviceName = name;
      return this;
    }

    /**
     * Sets whether to connect without TLS, using the {@code _etcd-client._tcp} records. The default
     * is false.
     */
    public Builder plaintext(boolean plaintext) {
      this.plaintext = plaintext;
      return this;
    }

    /** Returns the settings. */
    public DnsSrv build() {
      return new DnsSrv(this);
    }

    @Override
    public String toString() {
      return "DnsSrv.Builder[domain=%s, serviceName=%s, plaintext=%s]"
          .formatted(domain, serviceName, plaintext);
    }
  }
}
