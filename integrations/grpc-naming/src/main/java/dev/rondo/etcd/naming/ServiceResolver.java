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
 * Passes the instances of one service to one channel. All its state is confined to the channel's
 * synchronization context.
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

  private @Nullable Listener2 channel; // from the start to the shutdown
  private Collection<ServiceAddress> instances = List.of();
  private boolean hasServers; // in the last result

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

  /** Returns the service as a host name, which TLS expects in the servers' certificates. */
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
   * Reads the status anew, because a list may have overtaken the notification. A stale directory is
   * no failure.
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
      failCalls(listener, unavailable("has no instances"));
    } else if (!hosts.isWaiting()) {
      failCalls(listener, unavailable("has no instance whose host can be resolved"));
    }
  }

  /**
   * Of gRPC's policies, only {@code pick_first} drops its connections on an empty list or an error.
   * So it replaces the channel's policy for a moment. A resolver can name a policy only in a whole
   * service config, so the next result gives the channel its own back. A call that falls between
   * the steps gets gRPC's own error, which quotes the attributes.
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
