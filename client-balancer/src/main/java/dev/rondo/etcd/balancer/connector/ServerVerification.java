package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.credentials.JdkTrust;
import dev.rondo.etcd.balancer.credentials.SrvDomain;
import dev.rondo.etcd.balancer.credentials.SrvDomain.TargetRule;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.transport.NettyView;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/**
 * Chooses the host name against which one connection attempt verifies the server's certificate. For
 * a host from an SRV record, it also applies the rules of {@link SrvDomain}, which protect against
 * forged DNS responses. Runs in gRPC's synchronization context.
 */
final class ServerVerification {
  private final BalancerContext context;
  private final Endpoint endpoint;
  private final CredentialBundle credentials;
  private final TargetRule rule;

  ServerVerification(BalancerContext context, Endpoint endpoint) {
    this.context = context;
    this.endpoint = endpoint;
    this.credentials = context.channel().credentials().get();
    SrvDomain domain = context.channel().settings().srvDomain();
    this.rule = domain == null ? TargetRule.NONE : domain.ruleFor(endpoint.host(), credentials);
  }

  /**
   * Returns the HTTP/2 authority for requests. TLS verifies the server's certificate against the
   * host name in this authority.
   */
  String authority() {
    if (rule == TargetRule.VERIFY_DOMAIN) {
      return domain().name() + ":" + endpoint.port();
    }
    DropInSettings dropIn = context.channel().settings().dropIn();
    String given = dropIn == null ? null : dropIn.authority();
    return given == null ? credentials.authority(endpoint) : given;
  }

  /**
   * Completes the verification after a successful handshake, and then runs either {@code accept} or
   * {@code reconnect}.
   *
   * @param accept runs if the server is accepted, and may send the first request
   * @param reconnect runs if the certificate must be verified against the SRV domain instead, which
   *     the next attempt will do. It must close the connection without sending a request.
   */
  void afterHandshake(NettyView netty, Runnable accept, Runnable reconnect) {
    switch (rule) {
      case NONE, VERIFY_DOMAIN -> accept.run();
      case WARN -> acceptWithWarning(accept);
      case CHECK_ISSUER -> checkIssuer(netty.serverCertificates(), accept, reconnect);
    }
  }

  private void acceptWithWarning(Runnable accept) {
    domain().warnOnce(endpoint.host());
    accept.run();
  }

  /**
   * Finds out whether the server's certificate comes from a public CA, by checking it against the
   * JDK's trust store. If it does, the client reconnects and verifies the certificate against the
   * SRV domain. This check is needed because the application's own TLS context does not reveal
   * which CAs it trusts.
   */
  private void checkIssuer(List<X509Certificate> chain, Runnable accept, Runnable reconnect) {
    context
        .channel()
        .blockingExecutor()
        .execute(
            () -> {
              if (chain.isEmpty() || JdkTrust.accepts(chain)) {
                domain().addPublicTarget(endpoint.host());
                context.synchronization().execute(reconnect);
              } else {
                context.synchronization().execute(() -> acceptWithWarning(accept));
              }
            });
  }

  /**
   * Converts a host name mismatch to an {@code OUTSIDE_DOMAIN} failure if the certificate was
   * verified against the SRV domain. Returns any other failure unchanged.
   */
  ConnectFailure explain(ConnectFailure failure) {
    if (rule != TargetRule.VERIFY_DOMAIN || failure.kind() != FailureKind.WRONG_NAME) {
      return failure;
    }
    String description =
        "the SRV target is outside the domain "
            + domain().name()
            + ", and its certificate does not include that domain";
    return new ConnectFailure(
        FailureKind.OUTSIDE_DOMAIN, failure.status().withDescription(description));
  }

  private SrvDomain domain() {
    return Objects.requireNonNull(context.channel().settings().srvDomain());
  }
}
