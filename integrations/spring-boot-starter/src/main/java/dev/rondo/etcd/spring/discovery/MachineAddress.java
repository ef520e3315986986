package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.balancer.Connection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.context.ApplicationContext;

/**
 * Finds the IP address at which other machines can most likely reach this machine. Thread-safe.
 *
 * <p>The best evidence is the local address of a TCP connection to etcd, because that address is
 * known to work in the network of the cluster. Spring Cloud's {@link InetUtils} only guesses, and
 * never selects an IPv6 address, but it takes priority if the application has configured it.
 */
final class MachineAddress {
  private final Connection connection;
  private final ApplicationContext context;
  private volatile List<InetAddress> towardsEtcd = List.of(); // kept while etcd is unreachable

  MachineAddress(Connection connection, ApplicationContext context) {
    this.connection = connection;
    this.context = context;
  }

  /** Returns the best address, which is a loopback address only if no other address qualifies. */
  Optional<InetAddress> find() {
    return choose().map(MachineAddress::withoutScope);
  }

  private Optional<InetAddress> choose() {
    Optional<InetAddress> guess =
        Optional.ofNullable(context.getBeanProvider(InetUtils.class).getIfAvailable())
            .map(InetUtils::findFirstNonLoopbackAddress);
    boolean isLoopback = guess.filter(InetAddress::isLoopbackAddress).isPresent();
    if (guess.isPresent() && !isLoopback && isInetUtilsConfigured()) {
      return guess;
    }
    Optional<InetAddress> connected =
        localAddresses().stream().filter(MachineAddress::isRoutable).findFirst();
    if (connected.isPresent()) {
      return connected;
    }
    return isLoopback && !isInetUtilsConfigured() ? ofAnyInterface().or(() -> guess) : guess;
  }

  /** Returns whether the client has had a TCP connection to etcd. */
  boolean hasReachedEtcd() {
    return !localAddresses().isEmpty();
  }

  /** Returns whether the client has been connected over something other than loopback. */
  boolean isEtcdRemote() {
    return localAddresses().stream().anyMatch(address -> !address.isLoopbackAddress());
  }

  /** Returns the local addresses of the current connections to etcd, or else of the last ones. */
  private List<InetAddress> localAddresses() {
    List<InetAddress> current = connection.localAddresses();
    if (!current.isEmpty()) {
      towardsEtcd = current;
    }
    return towardsEtcd;
  }

  private boolean isInetUtilsConfigured() {
    InetUtilsProperties settings = context.getBeanProvider(InetUtilsProperties.class).getIfUnique();
    return settings != null
        && (!settings.getPreferredNetworks().isEmpty()
            || !settings.getIgnoredInterfaces().isEmpty()
            || settings.isUseOnlySiteLocalInterfaces());
  }

  private static boolean isRoutable(InetAddress address) {
    return !address.isLoopbackAddress() && !address.isLinkLocalAddress();
  }

  /** Finds an address that {@link InetUtils} overlooks, on a machine that has only IPv6. */
  private static Optional<InetAddress> ofAnyInterface() {
    try {
      for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
        Stream<InetAddress> addresses = device.isUp() ? device.inetAddresses() : Stream.empty();
        Optional<InetAddress> found = addresses.filter(MachineAddress::isRoutable).findFirst();
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    } catch (SocketException noInterfaces) {
      return Optional.empty();
    }
  }

  /** Removes the interface from an IPv6 address, because it means nothing on other machines. */
  private static InetAddress withoutScope(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException e) {
      throw new AssertionError("an IP address has an illegal length", e);
    }
  }
}
