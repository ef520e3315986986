package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.ConnectionLog;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The domain in which a connection looks up SRV records, and the targets outside that domain which
 * DNS has returned. Thread-safe.
 *
 * <p>DNS responses can be forged, and anybody can get a certificate for a host of their own from a
 * public CA. A certificate for a target outside the domain therefore proves nothing.
 *
 * <p>A connection shares this object with the connections that are opened from it, and no target is
 * ever forgotten. So a target does not become trusted when its URL is copied into another endpoint
 * list, as {@code ClusterClient.replace} does.
 */
public final class SrvDomain {
  /** Limits the memory that forged DNS responses can take. */
  static final int MAX_TARGETS = 1_000;

  /** Excludes characters that could end the host name early when an authority is parsed. */
  private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9._-]+");

  /** How the domain affects the verification of one host. */
  public enum TargetRule {
    /** The domain has no effect, because the application has chosen the name to verify. */
    NONE,
    /** The certificate is verified against the domain instead of the host. */
    VERIFY_DOMAIN,
    /** The certificate is verified against the host, and the client warns once. */
    WARN,
    /** The issuer of the certificate decides between {@link #VERIFY_DOMAIN} and {@link #WARN}. */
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

  /** Records that the JDK's trust store has accepted a certificate of this target. */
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
   * A bounded set. Once it is full, every host counts as a member, which is the stricter result.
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
