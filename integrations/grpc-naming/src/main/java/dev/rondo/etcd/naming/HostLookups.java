package dev.rondo.etcd.naming;

import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of one channel's service instances to IP addresses, and refreshes them
 * periodically. Each name is looked up separately, so a slow lookup delays no other instance. Use
 * this class only in the channel's synchronization context.
 */
final class HostLookups {
  private static final Logger log = LoggerFactory.getLogger(HostLookups.class);
  private static final Pattern IP_ADDRESS =
      Pattern.compile(
          "((25[0-5]|(2[0-4]|1\\d|[1-9]?)\\d)\\.){3}(25[0-5]|(2[0-4]|1\\d|[1-9]?)\\d)|.*:.*");

  /**
   * How often all host names are looked up again. The interval can be short, because the JVM's DNS
   * cache answers most lookups.
   */
  private static final long INTERVAL_SECONDS = 5;

  /** Limits the number of concurrent lookups, because each lookup blocks a thread. */
  private static final int MAX_RUNNING = 32;

  private final NameResolver.Args args;
  private final Runnable onChange;

  /** Each host's addresses. A set is empty if all lookups of that host have failed. */
  private final Map<String, Set<InetAddress>> found = new HashMap<>();

  private final Set<String> queued = new LinkedHashSet<>();
  private final Set<String> running = new HashSet<>();
  private Set<String> hosts = Set.of();
  private SynchronizationContext.@Nullable ScheduledHandle timer;

  HostLookups(NameResolver.Args args, Runnable onChange) {
    this.args = args;
    this.onChange = onChange;
  }

  void start() {
    timer =
        args.getSynchronizationContext()
            .scheduleWithFixedDelay(
                () -> lookUp(hosts),
                INTERVAL_SECONDS,
                INTERVAL_SECONDS,
                TimeUnit.SECONDS,
                args.getScheduledExecutorService());
  }

  /**
   * Replaces the set of hosts to resolve. Hosts that are IP addresses are resolved before this
   * method returns.
   */
  void follow(Set<String> others) {
    hosts = others;
    found.keySet().retainAll(hosts);
    queued.retainAll(hosts);
    lookUp(hosts.stream().filter(host -> !found.containsKey(host)).toList());
  }

  /** Returns whether any host is still waiting for the result of its first lookup. */
  boolean isWaiting() {
    return found.size() < hosts.size();
  }

  /** Returns an instance's socket addresses, or an empty list if its host has not been resolved. */
  List<SocketAddress> socketsOf(ServiceAddress instance) {
    return found.getOrDefault(instance.host(), Set.of()).stream()
        .<SocketAddress>map(address -> new InetSocketAddress(address, instance.port()))
        .toList();
  }

  private void lookUp(Collection<String> some) {
    for (String host : some) {
      if (IP_ADDRESS.matcher(host).matches()) {
        store(host, resolve(host)); // parses the address without a DNS lookup
      } else if (!running.contains(host)) {
        queued.add(host);
      }
    }
    startQueued();
  }

  private void startQueued() {
    while (running.size() < MAX_RUNNING && !queued.isEmpty()) {
      String host = queued.iterator().next();
      queued.remove(host);
      try {
        Objects.requireNonNull(args.getOffloadExecutor())
            .execute(
                () -> {
                  Set<InetAddress> addresses = resolve(host);
                  args.getSynchronizationContext().execute(() -> resolved(host, addresses));
                });
        running.add(host);
      } catch (RejectedExecutionException e) {
        log.debug(
            "the channel's offload executor rejected a DNS lookup; retrying at the next interval",
            e);
      }
    }
  }

  private static Set<InetAddress> resolve(String host) {
    try {
      return new LinkedHashSet<>(
          List.of(InetAddress.getAllByName(host.contains(":") ? "[" + host + "]" : host)));
    } catch (UnknownHostException e) {
      return Set.of();
    }
  }

  private void resolved(String host, Set<InetAddress> addresses) {
    running.remove(host);
    if (hosts.contains(host) && store(host, addresses)) {
      onChange.run();
    }
    startQueued();
  }

  /**
   * Stores the result of a lookup, and returns whether anything has changed. If the lookup has
   * failed, the host keeps its previous addresses.
   */
  private boolean store(String host, Set<InetAddress> addresses) {
    if (found.containsKey(host) && (addresses.isEmpty() || addresses.equals(found.get(host)))) {
      return false;
    }
    if (addresses.isEmpty()) {
      log.warn(
          "skipping the instances at {} until that host can be resolved; check the "
              + "DNS records, or register the instances with an address that callers can "
              + "resolve",
          host);
    }
    found.put(host, addresses);
    return true;
  }

  void stop() {
    follow(Set.of());
    if (timer != null) {
      timer.cancel();
    }
  }
}
