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

  /** Returns a loopback address only if the machine has no other address. */
  Optional<InetAddress> find() {
    Optional<InetAddress> guess =
        Optional.ofNullable(context.getBeanProvider(InetUtils.class).getIfAvailable())
            .map(InetUtils::findFirstNonLoopbackAddress);
    Optional<InetAddress> usableGuess = guess.filter(address -> !address.isLoopbackAddress());
    return usableGuess
        .filter(address -> isInetUtilsConfigured())
        .or(() -> localAddresses().stream().filter(MachineAddress::isRoutable).findFirst())
        .or(() -> usableGuess)
        .or(
            () ->
                guess.isPresent() && !isInetUtilsConfigured() ? ofAnyInterface() : Optional.empty())
        .or(() -> guess)
        .map(MachineAddress::withoutScope);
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

  /** This is needed on a machine that has only IPv6, and reaches etcd over loopback. */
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
