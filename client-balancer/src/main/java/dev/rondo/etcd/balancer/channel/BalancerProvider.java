package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the balancer of one channel when gRPC requests it, and forwards calls to it.
 *
 * <p>gRPC finds balancers by name in one registry for the whole process, which may contain several
 * copies of this library: of two web applications, or from before and after a redeployment. So each
 * channel registers a provider with a unique name, and removes it when it closes.
 */
final class BalancerProvider extends LoadBalancerProvider {
  private final String name = "dev.rondo.etcd-" + UUID.randomUUID();
  private final ChannelSettings settings;
  private final MemberProbes probes;
  private final KnownCluster cluster;
  private final Consumer<BalancerProvider> onDeadLoop;
  private volatile @Nullable EndpointBalancer balancer;
  private volatile boolean hasFailed; // so gRPC has given up the channel without a balancer

  /**
   * Creates a provider.
   *
   * @param onDeadLoop runs when gRPC does not end a cancelled call
   */
  BalancerProvider(
      ChannelSettings settings,
      MemberProbes probes,
      KnownCluster cluster,
      Consumer<BalancerProvider> onDeadLoop) {
    this.settings = settings;
    this.probes = probes;
    this.cluster = cluster;
    this.onDeadLoop = onDeadLoop;
  }

  /**
   * Builds the channel that uses this provider. Some versions of gRPC look up the provider now,
   * others each time the endpoints change.
   */
  ManagedChannel build(ManagedChannelBuilder<?> builder) {
    LoadBalancerRegistry.getDefaultRegistry().register(this);
    try {
      return builder.defaultLoadBalancingPolicy(name).build();
    } catch (RuntimeException | Error e) {
      deregister();
      throw e;
    }
  }

  void deregister() {
    LoadBalancerRegistry.getDefaultRegistry().deregister(this);
  }

  @Override
  public boolean isAvailable() {
    return true;
  }

  @Override
  public int getPriority() {
    return 5; // the default that gRPC recommends; the name is unique
  }

  @Override
  public String getPolicyName() {
    return name;
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    try {
      EndpointBalancer made =
          new EndpointBalancer(helper, settings, probes, cluster, () -> onDeadLoop.accept(this));
      balancer = made;
      return made;
    } catch (RuntimeException | Error e) {
      hasFailed = true;
      throw e;
    }
  }

  /** Runs {@code action} in gRPC's synchronization context, if there is a balancer. */
  void run(Consumer<EndpointBalancer> action) {
    EndpointBalancer made = balancer;
    if (made != null) {
      made.synchronization().execute(() -> action.accept(made));
    }
  }

  /** Returns whether gRPC has given the channel up, or has no event loop left for its I/O. */
  boolean isOver() {
    EndpointBalancer made = balancer;
    return hasFailed || (made != null && (made.isShutDown() || made.hasNoEventLoops()));
  }

  boolean hasNoEventLoops() {
    EndpointBalancer made = balancer;
    return made != null && made.hasNoEventLoops();
  }

  List<EndpointStatus> statuses() {
    EndpointBalancer made = balancer;
    return made == null ? List.of() : made.statuses();
  }

  boolean isLeaderless() {
    EndpointBalancer made = balancer;
    return made != null && made.isLeaderless();
  }

  void observeTerm(long seen) {
    EndpointBalancer made = balancer;
    if (made != null) {
      made.observeTerm(seen);
    }
  }
}
