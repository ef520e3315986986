package dev.rondo.etcd.balancer.credentials;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides how the certificate of an SRV target (a host that a DNS SRV record points to) is
 * verified. Holds the domain in which the connection looks up its SRV records, and remembers the
 * targets that are outside this domain. Thread-safe.
 *
 * <p>DNS responses can be forged, and a CA usually issues certificates for other servers than the
 * cluster's members, even if the CA is private. So if a target is outside the domain, a certificate
 * for the target's own name proves nothing.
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

  private final String name;

  /**
   * Guarded by this. Once the set is full, every host outside the domain counts as a target, which
   * errs on the side of stricter verification.
   */
  private final Set<String> outsideTargets = new HashSet<>();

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
    if (!contains(host) && !isFull()) {
      outsideTargets.add(host);
    }
  }

  /**
   * Returns whether the certificate of {@code host} must be verified against this domain instead of
   * the host. That is so for an SRV target outside the domain, unless {@code serverName} is set.
   */
  public synchronized boolean mustBeInCertificate(String host, CredentialBundle credentials) {
    return !credentials.hasServerName()
        && !contains(host)
        && (isFull() || outsideTargets.contains(host));
  }

  private boolean contains(String host) {
    return host.equals(name) || (host.endsWith("." + name) && HOST_NAME.matcher(host).matches());
  }

  private boolean isFull() {
    return outsideTargets.size() >= MAX_TARGETS;
  }
}
