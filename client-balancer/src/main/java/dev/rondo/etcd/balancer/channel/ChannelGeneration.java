package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.cluster.KnownCluster;
import dev.rondo.etcd.balancer.connector.ChannelContext;
import dev.rondo.etcd.balancer.connector.ConnectorStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.probe.ProbeChannel;
import dev.rondo.etcd.balancer.transport.ContextClassLoaderGuard;
import dev.rondo.etcd.balancer.transport.InterceptedChannel;
import io.grpc.Channel;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One {@link ManagedChannel} with its balancer, until gRPC gives it up. Thread-safe. */
final class ChannelGeneration {
  /** How long gRPC may take to end the remaining calls of a channel that is over. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** Tells channels apart whose schedulers are simulated, and draw the same ids. */
  private static final AtomicLong CHANNELS = new AtomicLong();

  private final ChannelContext context;
  private final ProbeChannel probes;
  private final KnownCluster cluster;
  private final Consumer<ChannelGeneration> onOver;
  private final BalancerProvider provider;
  private final ManagedChannel channel;
  private final Channel intercepted;
  private final @Nullable EventLoopGroup ownLoops;
  private final long madeAt;
  private volatile @Nullable EndpointBalancer balancer;
  private volatile boolean hasFailed; // so gRPC has given up the channel without a balancer

  /**
   * Creates a channel that does not connect yet.
   *
   * @param onOver is called whenever the channel is found not to work any more
   * @param onLoopEnded is called when one of its event loops has ended or is blocked
   */
  ChannelGeneration(
      ChannelContext context,
      KnownCluster cluster,
      ChannelBuilders.ChannelSetup setup,
      Consumer<ChannelGeneration> onOver,
      Consumer<ChannelGeneration> onLoopEnded) {
    this.context = context;
    this.cluster = cluster;
    this.onOver = onOver;
    this.ownLoops = setup.ownLoops();
    this.probes = new ProbeChannel(this::intercepted, context.probeCredentials(), cluster.store());
    this.provider = new BalancerProvider();
    this.channel = ContextClassLoaderGuard.start(() -> provider.build(setup.builder()));
    this.intercepted =
        new InterceptedChannel(
            channel, context.settings().tuning().interceptors(), () -> onLoopEnded.accept(this));

    this.madeAt = context.scheduler().nanoTime();
  }

  /** Starts to connect. */
  void start() {
    ContextClassLoaderGuard.start(() -> channel.getState(true));
  }

  Channel intercepted() {
    return intercepted;
  }

  @Nullable EventLoopGroup ownLoops() {
    return ownLoops;
  }

  Duration age() {
    return context.scheduler().since(madeAt);
  }

  /** Runs {@code action} in gRPC's synchronization context, if there is a balancer. */
  void run(Consumer<EndpointBalancer> action) {
    EndpointBalancer made = balancer;
    if (made != null) {
      made.synchronization().execute(() -> action.accept(made));
    }
  }

  /** Reads from the balancer on this thread. Returns {@code otherwise} while there is none. */
  <T> T read(Function<EndpointBalancer, T> reader, T otherwise) {
    EndpointBalancer made = balancer;
    return made == null ? otherwise : reader.apply(made);
  }

  boolean isFullyConnected() {
    return read(EndpointBalancer::statuses, List.<ConnectorStatus>of()).stream()
        .allMatch(status -> status.state() == State.CONNECTED);
  }

  /** Returns whether the channel can carry no more calls. Needs no memory. */
  boolean isOver() {
    EndpointBalancer made = balancer;
    return hasFailed || (made != null && (made.hasNoEventLoops() || made.isGivenUp()));
  }

  /** Closes all connections; calls in flight fail. */
  void shutDown() {
    ContextClassLoaderGuard.start(channel::shutdownNow);
    provider.deregister();
  }

  /**
   * Waits until all connections are closed. If their event loops ended before, gRPC would log
   * failures. An interrupt before the wait does not end it.
   */
  void awaitTermination() {
    boolean isInterrupted = Thread.interrupted();
    try {
      var unused = channel.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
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

  /**
   * Creates the balancer of one channel when gRPC requests it.
   *
   * <p>gRPC finds balancers by name in one registry for the whole process, which may contain
   * several copies of this library: of two web applications, or from before and after a
   * redeployment. So each channel registers a provider with a unique name, and removes it when it
   * closes.
   */
  private final class BalancerProvider extends LoadBalancerProvider {
    private final long id = context.scheduler().random().nextLong(1, Long.MAX_VALUE);
    private final String name = "dev.rondo.etcd-" + id + "-" + CHANNELS.incrementAndGet();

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
                helper, context, probes, cluster, () -> onOver.accept(ChannelGeneration.this));
        balancer = made;
        return made;
      } catch (RuntimeException | Error e) {
        hasFailed = true;
        onOver.accept(ChannelGeneration.this);
        throw e;
      }
    }
  }
}
