package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the host name against which one connection attempt verifies the server's certificate. For
 * a host from an SRV record, it also applies the rule of {@link SrvDomain}, which protects against
 * forged DNS responses. Runs in gRPC's synchronization context.
 */
final class ServerVerification {
  private final BalancerContext context;
  private final Endpoint endpoint;
  private final CredentialBundle credentials;
  private final @Nullable String requiredDomain; // null unless it replaces the endpoint's host

  ServerVerification(BalancerContext context, Endpoint endpoint) {
    this.context = context;
    this.endpoint = endpoint;
    this.credentials = context.channel().credentials().get();
    SrvDomain domain = context.channel().settings().srvDomain();
    this.requiredDomain =
        domain != null && domain.mustBeInCertificate(endpoint.host(), credentials)
            ? domain.name()
            : null;
  }

  /**
   * Returns the HTTP/2 authority for requests. TLS verifies the server's certificate against the
   * host name in this authority.
   */
  String authority() {
    if (requiredDomain != null) {
      return requiredDomain + ":" + endpoint.port();
    }
    DropInSettings dropIn = context.channel().settings().dropIn();
    String given = dropIn == null ? null : dropIn.authority();
    return given == null ? credentials.authority(endpoint) : given;
  }

  /**
   * Converts a host name mismatch to an {@code OUTSIDE_DOMAIN} failure if the certificate was
   * verified against the SRV domain. Returns any other failure unchanged.
   */
  ConnectFailure explain(ConnectFailure failure) {
    if (requiredDomain == null || failure.kind() != FailureKind.WRONG_NAME) {
      return failure;
    }
    String description =
        "the SRV target is outside the domain "
            + requiredDomain
            + ", and its certificate does not include that domain";
    return new ConnectFailure(
        FailureKind.OUTSIDE_DOMAIN, failure.status().withDescription(description));
  }
}
