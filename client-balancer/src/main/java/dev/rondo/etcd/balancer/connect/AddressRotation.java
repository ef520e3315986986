package dev.rondo.etcd.balancer.connect;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rotates through the IP addresses of one host name, preferring addresses that have not been tried
 * yet. Not thread-safe.
 */
final class AddressRotation {
  private final Set<SocketAddress> tried = new LinkedHashSet<>(); // least recently tried first
  private final Map<SocketAddress, Long> memberIds = new HashMap<>(); // last reached there
  private List<SocketAddress> addresses = List.of();

  /**
   * Sets the addresses from a DNS lookup. An address that disappears and later returns counts as
   * untried again.
   */
  void update(List<SocketAddress> found) {
    addresses = found;
    tried.retainAll(Set.copyOf(found));
    memberIds.keySet().retainAll(tried);
  }

  boolean hasOneAddress() {
    return addresses.size() == 1;
  }

  boolean hasUntried() {
    return untried().isPresent();
  }

  /** Returns the next address to try, and marks it as tried. */
  SocketAddress next() {
    SocketAddress next = untried().orElseGet(() -> tried.iterator().next());
    tried(next);
    return next;
  }

  /**
   * Like {@link #next}, but once all addresses have been tried, returns the address that is most
   * likely to lead to a member that is not connected.
   *
   * @param isConnected tests a member ID
   */
  SocketAddress mostPromising(LongPredicate isConnected) {
    SocketAddress next =
        untried()
            .or(() -> first(id -> id != null && !isConnected.test(id)))
            .or(() -> first(id -> id == null))
            .orElseGet(() -> tried.iterator().next());
    tried(next);
    return next;
  }

  /** Returns the least recently tried address whose last member ID, or null for none, matches. */
  private Optional<SocketAddress> first(Predicate<@Nullable Long> memberId) {
    return tried.stream().filter(address -> memberId.test(memberIds.get(address))).findFirst();
  }

  /** Records which member an address has led to. A learner may not tell its ID, which is then 0. */
  void reached(SocketAddress address, long memberId) {
    if (memberId == 0) {
      memberIds.remove(address);
    } else {
      memberIds.put(address, memberId);
    }
  }

  /** Records that an address was tried. */
  void tried(SocketAddress address) {
    tried.remove(address);
    tried.add(address);
  }

  private Optional<SocketAddress> untried() {
    return addresses.stream().filter(address -> !tried.contains(address)).findFirst();
  }
}
