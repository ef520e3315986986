package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.ConnectionLog;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides how the certificate of an SRV target (a host that a DNS SRV record points to) is
 * verified. Holds the domain in which the connection looks up its SRV records, and remembers the
 * targets that are outside this domain. Thread-safe.
 *
 * <p>DNS responses can be forged, and anybody can get a certificate for their own host from a
 * public CA. So if a target is outside the domain, a public certificate for the target's own name
 * proves nothing.
 *
 * <p>A connection shares this object with the connections that are opened from it, and targets are
 * never forgotten. A target therefore does not become trusted when its URL is copied into another
 * endpoint list, as {@code ClusterClient.replace} does.
 */
public final class SrvDomain {
  /**
   * Limits how many targets are remembered, so that forged DNS responses cannot exhaust the memory.
   */
  static final int MAX_TARGETS = 1_000;

  /**
   * Matches the host names that may count as inside the domain. Excludes characters that could end
   * the host name early when it is parsed as part of an authority.
   */
  private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9._-]+");

  /** How the certificate of one host is verified. */
  public enum TargetRule {
    /**
     * The usual verification applies. Either the application has set {@code serverName}, or the
     * host is inside the domain, or the host does not come from an SRV record.
     */
    NONE,
    /** The certificate is verified against the domain instead of the host. */
    VERIFY_DOMAIN,
    /** The certificate is verified against the host, and the client logs a warning once. */
    WARN,
    /**
     * The rule depends on who issued the certificate: {@link #VERIFY_DOMAIN} applies if the JDK's
     * trust store accepts the certificate, and {@link #WARN} otherwise.
     */
    CHECK_ISSUER
  }

  private final String name;

  // guarded by this
  private final HostSet outsideTargets = new HostSet();
  private final HostSet publicTargets = new HostSet();
  private boolean hasWarned;

  /** Creates a domain without targets. {@code name} has no trailing dot. */
  public SrvDomain(String name) {
    this.name = name.toLowerCase(Locale.ROOT);
  }

  /** Returns the domain name, in lower case. */
  public String name() {
    return name;
  }

  /**
   * Records an SRV target. Must be called before the target becomes an endpoint.
   *
   * @param host in lower case and without a trailing dot
   */
  public synchronized void addTarget(String host) {
    if (!contains(host)) {
      outsideTargets.add(host);
    }
  }

  /**
   * Records that this target has a certificate from a public CA, that is, one that the JDK's trust
   * store accepts.
   */
  public synchronized void addPublicTarget(String host) {
    publicTargets.add(host);
  }

  /** Returns the rule for a handshake with {@code host} that uses these credentials. */
  public synchronized TargetRule ruleFor(String host, CredentialBundle credentials) {
    if (credentials.hasServerName() || contains(host) || !outsideTargets.mayContain(host)) {
      return TargetRule.NONE;
    }
    return switch (credentials.trustSource()) {
      case JDK -> TargetRule.VERIFY_DOMAIN;
      case FILES -> TargetRule.WARN;
      case CONTEXT ->
          publicTargets.mayContain(host) ? TargetRule.VERIFY_DOMAIN : TargetRule.CHECK_ISSUER;
    };
  }

  private boolean contains(String host) {
    return host.equals(name) || (host.endsWith("." + name) && HOST_NAME.matcher(host).matches());
  }

  /** Warns that the client uses a target outside the domain. Only the first call logs. */
  public synchronized void warnOnce(String host) {
    if (!hasWarned) {
      hasWarned = true;
      ConnectionLog.get()
          .warn(
              "the SRV target {} is outside the domain {}. The client accepts the target because"
                  + " your own TLS settings trust its CA, so a forged DNS response could lead the"
                  + " client to any server with a certificate from that CA. To prevent this, set"
                  + " Tls.Builder.serverName(...) to a name that only the members' certificates"
                  + " include",
              host,
              name);
    }
  }

  /**
   * A set of host names with a size limit. Once the set is full, it claims to contain every host,
   * which errs on the side of stricter verification.
   */
  private static final class HostSet {
    private final Set<String> hosts = new HashSet<>();

    void add(String host) {
      if (!isFull()) {
        hosts.add(host);
      }
    }

    boolean mayContain(String host) {
      return isFull() || hosts.contains(host);
    }

    private boolean isFull() {
      return hosts.size() >= MAX_TARGETS;
    }
  }
}
