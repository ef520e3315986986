package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.member.KnownCluster;
import dev.rondo.etcd.balancer.member.ProbeChannel;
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

/**
 * One gRPC {@link ManagedChannel} together with its {@link EndpointBalancer}. When the channel
 * fails permanently, {@link ChannelKeeper} replaces it with a new generation. Thread-safe.
 */
final class ChannelGeneration {
  /**
   * How long gRPC gets to fail the remaining calls of a failed or closed channel, before the client
   * fails those calls itself.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /**
   * A counter that keeps the names of balancer providers unique. The random ID is not enough,
   * because simulated schedulers can generate the same random numbers.
   */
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
  private volatile boolean hasFailed; // the balancer could not be created, which fails the channel

  /**
   * Creates a channel without connecting it.
   *
   * @param onOver is called, possibly more than once, when the channel has stopped working
   *     permanently
   * @param onLoopEnded is called when one of the channel's event loops has terminated or is blocked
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

  /** Starts connecting. */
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

  /**
   * Runs {@code action} in gRPC's synchronization context. Does nothing if gRPC has not created the
   * balancer yet.
   */
  void run(Consumer<EndpointBalancer> action) {
    EndpointBalancer made = balancer;
    if (made != null) {
      made.synchronization().execute(() -> action.accept(made));
    }
  }

  /**
   * Applies {@code reader} to the balancer on the calling thread. Returns {@code otherwise} if gRPC
   * has not created the balancer yet.
   */
  <T> T read(Function<EndpointBalancer, T> reader, T otherwise) {
    EndpointBalancer made = balancer;
    return made == null ? otherwise : reader.apply(made);
  }

  boolean isFullyConnected() {
    return read(EndpointBalancer::statuses, List.<ConnectorStatus>of()).stream()
        .allMatch(status -> status.state() == State.CONNECTED);
  }

  /**
   * Returns whether the channel has stopped working permanently. Allocates no memory, so it also
   * works when the heap is full.
   */
  boolean isOver() {
    EndpointBalancer made = balancer;
    return hasFailed || (made != null && (made.hasNoEventLoops() || made.needsReplacement()));
  }

  /** Closes all TCP connections. Calls in flight fail. */
  void shutDown() {
    ContextClassLoaderGuard.start(channel::shutdownNow);
    provider.deregister();
  }

  /**
   * Waits up to {@link #GRACE} for all TCP connections to close. Call this before closing the event
   * loops, because gRPC logs errors if the event loops terminate first. The method also waits if
   * the thread has already been interrupted, and preserves the interrupt status.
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
   * Sleeps for {@link #GRACE}, and then fails any calls that gRPC has left unfinished. This method
   * cannot use a timer: the timers of a closed {@code Connection} never fire, and the JDK's own
   * timer thread would keep the class loader of an undeployed application in memory.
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
   * <p>gRPC looks up balancers by name in a process-wide registry. The process may contain several
   * copies of this library, for example in two web applications, or from before and after a
   * redeployment. Each channel therefore registers its own provider under a unique name, and
   * removes the provider when the channel is closed.
   */
  private final class BalancerProvider extends LoadBalancerProvider {
    private final long id = context.scheduler().random().nextLong(1, Long.MAX_VALUE);
    private final String name = "dev.rondo.etcd-" + id + "-" + CHANNELS.incrementAndGet();

    /**
     * Registers this provider, and builds the channel that uses it. The provider must stay
     * registered afterwards: some gRPC versions look it up only while building the channel, but
     * others look it up each time the endpoints change.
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
      return 5; // gRPC's recommended default; irrelevant here, because the name is unique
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
