package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.probe.ProbeSender;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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
  /** How long gRPC may take to end the remaining calls of a channel that is over. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** Tells channels apart whose schedulers are simulated, and draw the same ids. */
  private static final AtomicLong CHANNELS = new AtomicLong();

  /** Whether a channel can carry calls. */
  enum Health {
    WORKING,
    /** gRPC has shut the channel down. */
    GIVEN_UP,
    /** It has no event loop left for its I/O. */
    WITHOUT_EVENT_LOOPS
  }

  private final String name;
  private final Transport transport;
  private final ChannelContext context;
  private final ProbeSender probes;
  private final KnownCluster cluster;
  private final Consumer<BalancerProvider> onOver;
  private volatile @Nullable EndpointBalancer balancer;
  private volatile boolean hasFailed; // so gRPC has given up the channel without a balancer

  /**
   * Creates a provider.
   *
   * @param onOver is called whenever the channel is found not to work any more
   */
  BalancerProvider(
      ChannelContext context,
      Transport transport,
      ProbeSender probes,
      KnownCluster cluster,
      Consumer<BalancerProvider> onOver) {
    long id = context.scheduler().random().nextLong(1, Long.MAX_VALUE);
    this.name = "dev.rondo.etcd-" + id + "-" + CHANNELS.incrementAndGet();
    this.context = context;
    this.transport = transport;
    this.probes = probes;
    this.cluster = cluster;
    this.onOver = onOver;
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
          new EndpointBalancer(
              helper, context, transport, probes, cluster, () -> onOver.accept(this));
      balancer = made;
      return made;
    } catch (RuntimeException | Error e) {
      hasFailed = true;
      onOver.accept(this);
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

  Health health() {
    EndpointBalancer made = balancer;
    if (made != null && made.hasNoEventLoops()) {
      return Health.WITHOUT_EVENT_LOOPS;
    }
    return hasFailed || (made != null && made.isGivenUp()) ? Health.GIVEN_UP : Health.WORKING;
  }

  List<EndpointStatus> statuses() {
    EndpointBalancer made = balancer;
    return made == null ? List.of() : made.statuses();
  }

  List<FailureKind> failureKinds() {
    EndpointBalancer made = balancer;
    return made == null ? List.of() : made.failureKinds();
  }

  List<MemberKey> members() {
    EndpointBalancer made = balancer;
    return made == null ? List.of() : made.memberKeys();
  }

  Optional<MemberKey> leader() {
    EndpointBalancer made = balancer;
    return made == null ? Optional.empty() : made.leader();
  }

  boolean hasChoice() {
    EndpointBalancer made = balancer;
    return made == null || made.hasChoice();
  }

  boolean isLeaderless() {
    EndpointBalancer made = balancer;
    return made != null && made.isLeaderless();
  }

  boolean awaitsLeader() {
    EndpointBalancer made = balancer;
    return made != null && made.awaitsLeader();
  }

  /**
   * Waits for a moment, and then ends the calls that gRPC has left behind. It cannot use a timer:
   * those of a closed connection never fire, and the JDK's own timer thread would keep the class
   * loader of an undeployed application in memory.
   */
  void endLeftoverCalls() {
    try {
      context.scheduler().sleep(GRACE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    run(EndpointBalancer::endCalls);
  }
}
