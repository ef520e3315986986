package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Decides which of the client URLs in etcd's member list this client may connect to.
 *
 * @param mapping maps an advertised URL to the URL that the client should use, or to empty to skip
 *     it. This is application code.
 * @param scheme the connection's scheme. Other URLs are skipped, so TLS is never turned off.
 * @param mayBeLocal returns whether advertised URLs that refer to the local machine may be used
 */
public record AdvertisedUrls(
    Function<String, Optional<String>> mapping,
    Endpoint.Scheme scheme,
    BooleanSupplier mayBeLocal) {
  /**
   * Returns the usable endpoints among {@code urls}.
   *
   * @param problems is told about each URL that cannot be mapped or parsed
   */
  public List<Endpoint> endpoints(List<String> urls, Consumer<String> problems) {
    return urls.stream()
        .flatMap(url -> endpointUnlessInvalid(url, problems).stream())
        .distinct()
        .toList();
  }

  private Optional<Endpoint> endpointUnlessInvalid(String advertised, Consumer<String> problems) {
    try {
      return endpoint(advertised);
    } catch (RuntimeException e) {
      // The mapping's exception may repeat a password that is part of the URL.
      String reason = advertised.contains("@") ? "it contains user info" : e.toString();
      problems.accept(UrlText.quoted(advertised) + " cannot be used: " + reason);
      return Optional.empty();
    }
  }

  private Optional<Endpoint> endpoint(String advertised) {
    Optional<String> mapped = mapping.apply(advertised);
    if (mapped.isEmpty()) {
      return Optional.empty();
    }
    Endpoint endpoint = Endpoint.parse(mapped.get());
    boolean wasMapped = !mapped.get().equals(advertised);
    if (endpoint.scheme() != scheme
        || (!wasMapped && LocalHost.isLocal(endpoint) && !mayBeLocal.getAsBoolean())) {
      ConnectionLog.get().debug("ignoring the advertised URL {}", endpoint);
      return Optional.empty();
    }
    return Optional.of(endpoint);
  }
}
