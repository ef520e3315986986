package dev.rondo.etcd.balancer.search;

import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Rotates through the IP addresses of one host name, preferring addresses that have not been tried
 * yet. Not thread-safe.
 */
public final class AddressRotation {
  private final Set<SocketAddress> tried = new LinkedHashSet<>(); // least recently tried first
  private List<SocketAddress> addresses = List.of();

  /**
   * Sets the addresses from a DNS lookup. An address that disappears and later returns counts as
   * untried again.
   */
  public void update(List<SocketAddress> found) {
    addresses = found;
    tried.retainAll(Set.copyOf(found));
  }

  public boolean hasOneAddress() {
    return addresses.size() == 1;
  }

  public boolean hasUntried() {
    return untried().isPresent();
  }

  /** Returns the next address to try, and marks it as tried. */
  public SocketAddress next() {
    SocketAddress next = untried().orElseGet(() -> tried.iterator().next());
    tried(next);
    return next;
  }

  /** Records that an address was tried. */
  public void tried(SocketAddress address) {
    tried.remove(address);
    tried.add(address);
  }

  private Optional<SocketAddress> untried() {
    return addresses.stream().filter(address -> !tried.contains(address)).findFirst();
  }
}
