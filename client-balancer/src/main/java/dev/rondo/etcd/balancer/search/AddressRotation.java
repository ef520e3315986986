package dev.rondo.etcd.balancer.search;

import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Takes the addresses of one host in turn, those that are new first. Confined to one thread. */
public final class AddressRotation {
  private final Set<SocketAddress> tried = new LinkedHashSet<>(); // the longest ago first
  private List<SocketAddress> addresses = List.of();

  /** Takes the result of a lookup. An address that goes and comes back counts as new. */
  public void update(List<SocketAddress> found) {
    addresses = found;
    tried.retainAll(Set.copyOf(found));
  }

  public boolean hasUntried() {
    return untried().isPresent();
  }

  /** Returns the address whose turn it is, and records that it is tried. */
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
