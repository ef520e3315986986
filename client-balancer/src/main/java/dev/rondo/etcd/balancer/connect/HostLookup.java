package dev.rondo.etcd.balancer.connect;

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
import java.util.stream.Stream;

/**
 * Resolves the host of an endpoint. Tries the hosts file first, then DNS, and finally the JDK's
 * resolver, which also uses the operating system's other name services.
 *
 * <p>The JDK's resolver comes last because it caches addresses for 30 seconds, and a host may have
 * moved in that time. This class reads the hosts file again for each lookup, and {@link DnsClient}
 * caches addresses for only a second.
 */
public final class HostLookup {
  private final DnsClient dns;

  public HostLookup(DnsClient dns) {
    this.dns = dns;
  }

  /**
   * Returns whether resolving this endpoint may block, which is the case if it has a host name
   * rather than an IP address or a socket file.
   */
  public static boolean mayBlock(Endpoint endpoint) {
    return !endpoint.scheme().isSocketFile()
        && !NetUtil.isValidIpV4Address(endpoint.host())
        && !NetUtil.isValidIpV6Address(endpoint.host());
  }

  /** Returns whether a lookup failed because DNS says that the name does not exist. */
  public static boolean isNoSuchName(Throwable failure) {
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
  public void forgetFailure(Endpoint endpoint) {
    dns.forgetFailure(endpoint.host());
  }

  /** Returns at least one address, in the order in which they should be tried. */
  public List<SocketAddress> addresses(Endpoint endpoint) throws UnknownHostException {
    if (endpoint.scheme().isSocketFile()) {
      return List.of(UnixDomainSocketAddress.of(endpoint.host()));
    }
    List<InetAddress> found =
        mayBlock(endpoint) ? addresses(endpoint.host()) : List.of(literal(endpoint.host()));
    return found.stream()
        .<SocketAddress>map(address -> new InetSocketAddress(address, endpoint.port()))
        .toList();
  }

  /**
   * Parses an IP address. An IPv6 zone may follow either "%25", which is how URLs escape the
   * percent sign, or a plain "%". This makes "%251" ambiguous: it is read as interface 251 if that
   * interface exists, and as interface 1 otherwise.
   */
  private static InetAddress literal(String host) throws UnknownHostException {
    String zone = host.substring(host.indexOf('%') + 1);
    boolean isEscaped = host.contains("%25") && !zone.equals("25") && !isInterface(zone);
    return InetAddress.getByName(isEscaped ? host.replace("%25", "%") : host);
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

  private List<InetAddress> addresses(String host) throws UnknownHostException {
    List<InetAddress> listed = inHostsFile(host);
    if (!listed.isEmpty()) {
      return listed;
    }
    try {
      return dns.addresses(host);
    } catch (UnknownHostException e) {
      return resolveWithJdk(host, e);
    }
  }

  private static List<InetAddress> inHostsFile(String host) {
    HostsFileEntriesProvider file = HostsFileEntriesProvider.parser().parseSilently();
    String name = host.toLowerCase(Locale.ROOT);
    List<InetAddress> addresses = new ArrayList<>(file.ipv4Entries().getOrDefault(name, List.of()));
    addresses.addAll(file.ipv6Entries().getOrDefault(name, List.of()));
    return addresses;
  }

  private static List<InetAddress> resolveWithJdk(String host, UnknownHostException before)
      throws UnknownHostException {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      e.addSuppressed(before);
      throw e;
    }
  }
}
