package dev.rondo.etcd.naming;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC name resolver for one channel. It passes the addresses of one service's instances to the
 * channel whenever they change. Its state is accessed only in the channel's synchronization
 * context.
 */
final class ServiceResolver extends NameResolver {
  private static final Attributes.Key<Status> REASON = Attributes.Key.create("reason");

  private final String root;
  private final String service;
  private final ServiceDirectory<ServiceAddress> directory;
  private final boolean isRoundRobin;
  private final Args args;
  private final HostLookups hosts;
  private final List<Subscription> subscriptions = new ArrayList<>();

  private @Nullable Listener2 channel; // null before start() and after shutdown()
  private Collection<ServiceAddress> instances = List.of();
  private boolean hasServers; // whether the last result contained any addresses

  ServiceResolver(
      String root,
      String service,
      ServiceDirectory<ServiceAddress> directory,
      boolean isRoundRobin,
      Args args) {
    this.root = root;
    this.service = service;
    this.directory = directory;
    this.isRoundRobin = isRoundRobin;
    this.args = args;
    this.hosts = new HostLookups(args, this::publish);
  }

  /**
   * Returns the service name, converted to a valid host name. With TLS, the servers' certificates
   * must contain this name.
   */
  @Override
  public String getServiceAuthority() {
    return service.replaceAll("[^A-Za-z0-9.-]", "-");
  }

  @Override
  public void start(Listener2 listener) {
    channel = listener;
    hosts.start();
    Executor context = args.getSynchronizationContext();
    subscriptions.add(
        directory.onChange(service, listed -> context.execute(() -> changed(listed.values()))));
    subscriptions.add(directory.onStatusChange(status -> context.execute(this::reportFailure)));
  }

  private void changed(Collection<ServiceAddress> listed) {
    if (channel != null) {
      instances = listed;
      hosts.follow(listed.stream().map(ServiceAddress::host).collect(Collectors.toSet()));
      publish();
    }
  }

  /**
   * Fails the channel's calls if the instances cannot be read from etcd at all. A list that is
   * merely stale is still used.
   *
   * <p>This method reads the current status instead of using the one from the notification, because
   * a list of instances may have arrived in the meantime.
   */
  private void reportFailure() {
    DirectoryStatus status = directory.status();
    boolean hasNoList =
        status.state() == DirectoryStatus.State.LOADING
            || status.state() == DirectoryStatus.State.ENDED;
    if (channel != null && hasNoList && status.failure().isPresent()) {
      EtcdException failure = status.failure().get();
      failCalls(channel, unavailable("cannot be read: " + failure.reason()).withCause(failure));
    }
  }

  private void publish() {
    Listener2 listener = channel;
    if (listener == null) {
      return;
    }
    List<EquivalentAddressGroup> servers =
        instances.stream()
            .map(hosts::socketsOf)
            .filter(sockets -> !sockets.isEmpty())
            .distinct()
            .map(EquivalentAddressGroup::new)
            .toList();
    if (!servers.isEmpty()) {
      hasServers = true;
      listener.onResult(result(servers).build());
    } else if (instances.isEmpty()) {
      failCalls(
          listener,
          unavailable("has no instances; check the service name, and that a server is registered"));
    } else if (!hosts.isWaiting()) {
      failCalls(
          listener,
          unavailable(
              "has no instance whose host can be resolved; check the DNS records of the"
                  + " registered hosts"));
    }
  }

  /**
   * Makes the channel drop its connections, and fail calls with {@code failure}.
   *
   * <p>Of gRPC's load balancing policies, only {@code pick_first} drops its connections when it
   * gets an empty address list or an error. This method therefore switches the channel to {@code
   * pick_first} briefly. A resolver can set a policy only by supplying a whole service config, so a
   * second result then restores the channel's usual config.
   *
   * <p>A call that starts between these steps fails with gRPC's own error. That error quotes the
   * result's attributes, which is why they include the reason.
   */
  private void failCalls(Listener2 listener, Status failure) {
    if (hasServers) {
      hasServers = false;
      var empty =
          result(List.of()).setAttributes(Attributes.newBuilder().set(REASON, failure).build());
      ResolutionResult usual = empty.build();
      listener.onResult(empty.setServiceConfig(configOf("pick_first")).build());
      listener.onResult(usual);
    }
    listener.onError(failure);
  }

  private ResolutionResult.Builder result(List<EquivalentAddressGroup> servers) {
    return ResolutionResult.newBuilder()
        .setAddressesOrError(StatusOr.fromValue(servers))
        .setServiceConfig(isRoundRobin ? configOf("round_robin") : null);
  }

  private ConfigOrError configOf(String policy) {
    return args.getServiceConfigParser()
        .parseServiceConfig(Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of()))));
  }

  private Status unavailable(String reason) {
    return Status.UNAVAILABLE.withDescription(
        "the service at \"%s%s/\" in etcd %s".formatted(root, service, reason));
  }

  @Override
  public void shutdown() {
    channel = null;
    subscriptions.forEach(Subscription::close);
    hosts.stop();
  }
}
