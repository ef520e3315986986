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
 * The IP addresses of the hosts of one channel. Each name is looked up by itself, so a slow one
 * delays no other instance. Confined to the channel's synchronization context.
 */
final class HostLookups {
  private static final Logger log = LoggerFactory.getLogger(HostLookups.class);
  private static final Pattern IP_ADDRESS =
      Pattern.compile(
          "((25[0-5]|(2[0-4]|1\\d|[1-9]?)\\d)\\.){3}(25[0-5]|(2[0-4]|1\\d|[1-9]?)\\d)|.*:.*");

  /** The JVM's cache answers most of these lookups. */
  private static final long INTERVAL_SECONDS = 5;

  /** Each lookup blocks a thread. */
  private static final int MAX_RUNNING = 32;

  private final NameResolver.Args args;
  private final Runnable onChange;
  private final Map<String, Set<InetAddress>> found =
      new HashMap<>(); // empty for a host that never resolved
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

  /** Replaces the hosts. Those that are IP addresses are known when this returns. */
  void follow(Set<String> others) {
    hosts = others;
    found.keySet().retainAll(hosts);
    queued.retainAll(hosts);
    lookUp(hosts.stream().filter(host -> !found.containsKey(host)).toList());
  }

  /** Returns whether the first lookup of a host has not ended yet. */
  boolean isWaiting() {
    return found.size() < hosts.size();
  }

  /** Returns the known addresses of an instance; empty if there are none. */
  List<SocketAddress> socketsOf(ServiceAddress instance) {
    return found.getOrDefault(instance.host(), Set.of()).stream()
        .<SocketAddress>map(address -> new InetSocketAddress(address, instance.port()))
        .toList();
  }

  private void lookUp(Collection<String> some) {
    for (String host : some) {
      if (IP_ADDRESS.matcher(host).matches()) {
        store(host, resolve(host)); // only parses it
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

  /** Returns whether something has changed. A host keeps its addresses while DNS fails. */
  private boolean store(String host, Set<InetAddress> addresses) {
    if (found.containsKey(host) && (addresses.isEmpty() || addresses.equals(found.get(host)))) {
      return false;
    }
    if (addresses.isEmpty()) {
      log.warn("skipping the instances at {} until that host can be resolved", host);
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
