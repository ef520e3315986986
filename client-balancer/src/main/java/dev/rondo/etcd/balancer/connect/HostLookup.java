package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.dns.DnsErrorCauseException;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Resolves the host of an endpoint. Tries the hosts file first, then DNS, and finally the JDK's
 * resolver, which also uses the operating system's other name services.
 *
 * <p>The JDK's resolver comes last because its cache may keep the address of a host that has moved.
 * This class reads the hosts file again for each lookup, and {@link DnsClient} caches addresses
 * only briefly.
 */
public final class HostLookup {
  private final DnsClient dns;

  public HostLookup(DnsClient dns) {
    this.dns = dns;
  }

  /** Returns whether the endpoint has a host name rather than an IP address or a socket file. */
  public static boolean hasHostName(Endpoint endpoint) {
    return !endpoint.scheme().isSocketFile()
        && !NetUtil.isValidIpV4Address(endpoint.host())
        && !NetUtil.isValidIpV6Address(endpoint.host());
  }

  /** Returns whether a lookup failed because DNS says that the name does not exist. */
  static boolean isNoSuchName(Throwable failure) {
    return Stream.of(failure.getSuppressed())
        .anyMatch(
            dns ->
                dns.getCause() instanceof DnsErrorCauseException error
                    && error.getCode().equals(DnsResponseCode.NXDOMAIN));
  }

  /** Returns whether DNS says that the name does not exist, or exists without an address. */
  static boolean hasNoAddress(Throwable failure) {
    return isNoSuchName(failure)
        || Stream.of(failure.getSuppressed()).anyMatch(EmptyAnswerException.class::isInstance);
  }

  /** Describes in a few words how DNS has failed. The text is the same for similar failures. */
  static String dnsFailure(UnknownHostException failure) {
    for (Throwable dns : failure.getSuppressed()) {
      if (dns instanceof ErrorResponseException error) {
        return error.reason();
      } else if (dns.getCause() instanceof DnsException || DnsNameResolver.isTimeoutError(dns)) {
        return "no answer";
      }
    }
    return "the lookup returned no address";
  }

  /** Makes the next lookup of the endpoint's host ask DNS, even if a lookup has just failed. */
  void forgetFailure(Endpoint endpoint) {
    dns.forgetFailure(endpoint.host());
  }

  /**
   * Starts a lookup without blocking.
   *
   * @param blocking runs the steps that block. For a host name, the future also completes there,
   *     because the first connection may take long to load its classes, and must not hold up the
   *     DNS thread meanwhile.
   * @return a future of at least one address, in the order in which they should be tried
   */
  CompletableFuture<List<SocketAddress>> addresses(Endpoint endpoint, Executor blocking) {
    if (endpoint.scheme().isSocketFile()) {
      return CompletableFuture.completedFuture(
          List.of(UnixDomainSocketAddress.of(endpoint.host())));
    }
    var host = CompletableFuture.completedFuture(endpoint.host());
    CompletableFuture<List<InetAddress>> found =
        hasHostName(endpoint)
            ? host.thenComposeAsync(name -> resolve(name, blocking), blocking)
            : host.thenApply(text -> List.of(literal(text)));
    return found.thenApply(
        all ->
            all.stream()
                .<SocketAddress>map(address -> new InetSocketAddress(address, endpoint.port()))
                .toList());
  }

  /**
   * Parses an IP address. An IPv6 zone may follow either "%25", which is how URLs escape the
   * percent sign, or a plain "%". This makes "%251" ambiguous: it is read as interface 251 if that
   * interface exists, and as interface 1 otherwise.
   */
  private static InetAddress literal(String host) {
    String zone = host.substring(host.indexOf('%') + 1);
    boolean isEscaped = host.contains("%25") && !zone.equals("25") && !isInterface(zone);
    try {
      return InetAddress.getByName(isEscaped ? host.replace("%25", "%") : host);
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    }
  }

  private static boolean isInterface(String zone) {
    try {
      return NetworkInterface.networkInterfaces()
          .anyMatch(
              each ->
                  zone.equals(each.getName()) || zone.equals(Integer.toString(each.getIndex())));
    } catch (SocketException e) {
      return false; // this machine has no interfaces
    }
  }

  private CompletableFuture<List<InetAddress>> resolve(String host, Executor blocking) {
    List<InetAddress> listed = inHostsFile(host);
    if (!listed.isEmpty()) {
      return CompletableFuture.completedFuture(listed);
    }
    return dns.addresses(host)
        .handleAsync(
            (found, failure) -> failure == null ? found : resolveWithJdk(host, failure), blocking);
  }

  private static List<InetAddress> inHostsFile(String host) {
    HostsFileEntriesProvider file = HostsFileEntriesProvider.parser().parseSilently();
    String name = host.toLowerCase(Locale.ROOT);
    List<InetAddress> addresses = new ArrayList<>(file.ipv4Entries().getOrDefault(name, List.of()));
    addresses.addAll(file.ipv6Entries().getOrDefault(name, List.of()));
    return addresses;
  }

  private static List<InetAddress> resolveWithJdk(String host, Throwable dnsFailure) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      e.addSuppressed(CompletionExceptions.unwrapped(dnsFailure));
      throw new CompletionException(e);
    }
  }
}
