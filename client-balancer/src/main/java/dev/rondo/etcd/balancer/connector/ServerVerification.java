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
 * Chooses the name against which one attempt verifies its server, and applies the rules of {@link
 * SrvDomain}. Runs in gRPC's synchronization context.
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

  /** Returns the authority of requests. TLS verifies the certificate against the same name. */
  String authority() {
    if (rule == TargetRule.VERIFY_DOMAIN) {
      return domain().name() + ":" + endpoint.port();
    }
    DropInSettings dropIn = context.channel().settings().dropIn();
    String given = dropIn == null ? null : dropIn.authority();
    return given == null ? credentials.authority(endpoint) : given;
  }

  /**
   * Completes the verification after a successful handshake, and runs one of the two tasks.
   *
   * @param accept may send the first request
   * @param reconnect must close the connection unused. The next attempt verifies the domain.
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

  /** A TLS context does not reveal which CAs it trusts, so the server's certificate has to. */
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

  /** Explains a name mismatch if the certificate was verified against the domain. */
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
