package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.discovery.EndpointSource;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.regex.Pattern;

/**
 * Finds the endpoints of a cluster in DNS, by the SRV records of {@code _etcd-client-ssl._tcp} in a
 * domain, or of {@code _etcd-client._tcp} for a cluster without TLS.
 *
 * <p>All endpoints of a connection have the same scheme, so only one of the two services is used.
 * The application must choose it: DNS responses can be forged, and must not decide whether
 * passwords are encrypted. The other service is only looked up to mention it in an error message.
 *
 * <p>The endpoints with the lowest priority value are used first. While none of them is connected,
 * those of the next priority are added; they are removed again once a better one is connected. All
 * endpoints in use get an equal share of the calls, so weights have no effect.
 *
 * <p>With TLS, the certificate of a target in the domain is verified against the target's host
 * name. For a target outside the domain, the verification depends on the trusted CAs:
 *
 * <ul>
 *   <li>With the JDK's trust store, the certificate must be valid for the domain itself. Otherwise
 *       a forged DNS response could lead the client to any host with a public certificate.
 *   <li>With {@link Tls.Builder#trust(java.nio.file.Path...) your own CA}, the certificate is
 *       verified against the target's host name, and the client logs one warning.
 *   <li>With your own TLS context, the first rule applies if the JDK's trust store accepts the
 *       target's certificate, and the second rule applies otherwise.
 * </ul>
 *
 * <p>If {@link Tls.Builder#serverName} is set, all targets are verified against that name instead.
 *
 * <p>The records are looked up again when their time to live has expired, but at least 5 seconds
 * and at most an hour after the last lookup, and every 5 seconds while an endpoint is disconnected.
 * If DNS fails or returns no endpoint, the known endpoints stay in use.
 */
public final class DnsSrv {
  private static final int LONGEST_NAME = 253;
  private static final Pattern DOMAIN =
      Pattern.compile("[\\p{Alnum}_-]{1,63}(\\.[\\p{Alnum}_-]{1,63})*");
  private static final Pattern SERVICE_NAME = Pattern.compile("[\\p{Alnum}-]{1,40}");

  /** The leading labels of a record name that give the service and the protocol. */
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
   * Finds the endpoints with TLS in {@code domain}.
   *
   * @throws IllegalArgumentException if {@code domain} is not a valid domain name
   */
  public static DnsSrv of(String domain) {
    return builder(domain).build();
  }

  /**
   * Returns a builder for the records in {@code domain}.
   *
   * @param domain such as {@code example.com}; always used as it is, without a search list
   * @throws IllegalArgumentException if {@code domain} is not a valid domain name
   */
  public static Builder builder(String domain) {
    return new Builder(domain, false);
  }

  /**
   * Returns a builder for SRV records that are not named as etcd's tools expect, such as those of a
   * headless service in Kubernetes.
   *
   * @param name the whole name, such as {@code _client._tcp.etcd.default.svc.cluster.local}. The
   *     domain of the targets is the part after the service and protocol labels, which begin with
   *     an underscore.
   * @throws IllegalArgumentException if it is no DNS name
   */
  public static Builder builderForName(String name) {
    return new Builder(name, true);
  }

  Endpoint.Scheme scheme() {
    return isPlaintext ? Endpoint.Scheme.HTTP : Endpoint.Scheme.HTTPS;
  }

  /** Returns the names of the records, for one new connection. */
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

  /** Builds a {@link DnsSrv}. Not safe for use by many threads. */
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
     * Selects one of several clusters in a domain: looks up {@code _etcd-client-ssl-<serviceName>}
     * or {@code _etcd-client-<serviceName>}. This is the name that etcd calls {@code
     * --discovery-srv-name}.
     *
     * @param serviceName 1 to 40 letters, digits and hyphens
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
     * Sets whether to use the endpoints without TLS, {@code _etcd-client._tcp}; false by default.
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
