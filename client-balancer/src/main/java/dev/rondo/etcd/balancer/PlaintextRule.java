package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.channel.EndpointSource;
import dev.rondo.etcd.balancer.channel.LocalHost;
import dev.rondo.etcd.balancer.connect.ConnectionSettings;
import dev.rondo.etcd.balancer.credentials.UserCredentials;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import java.util.Optional;

/**
 * The rule that credentials leave this machine in plaintext only if the application has chosen
 * that, for example with {@code http://}.
 */
final class PlaintextRule {
  private PlaintextRule() {}

  /** Returns the error message if the endpoints from {@code source} break the rule. */
  static Optional<String> violation(ConnectionSettings settings, EndpointSource source) {
    UserCredentials user = settings.user();
    if (user == null || source.scheme() != Endpoint.Scheme.HTTP || source.isSchemeChosen()) {
      return Optional.empty();
    }
    return remoteReceiver(settings, source)
        .map(
            receiver ->
                user.name()
                    + " would be sent in plaintext to "
                    + receiver
                    + ", because the client's endpoints have no scheme. Start them with https:// to"
                    + " use TLS, or with http:// to allow plaintext");
  }

  private static Optional<String> remoteReceiver(
      ConnectionSettings settings, EndpointSource source) {
    for (Endpoint endpoint : source.fixed()) {
      if (!LocalHost.isLocal(endpoint)) {
        return Optional.of(endpoint.authority());
      }
    }
    return Optional.ofNullable(settings.proxy())
        .filter(proxy -> !LocalHost.isLocal(proxy.address()))
        .map(proxy -> "the HTTP proxy");
  }
}
