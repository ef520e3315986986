package dev.rondo.etcd.simulation;

import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.CallOrder;
import dev.rondo.etcd.simulation.network.ClientTracers;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.simulation.network.OrderlyChannel;
import dev.rondo.etcd.simulation.network.PromptCancel;
import dev.rondo.etcd.simulation.network.RetryingProxy;
import dev.rondo.etcd.simulation.network.SimulatedFront;
import io.grpc.ManagedChannelBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A process of an application, with its connections and its links to the members. */
public final class SimulatedProcess {
  private static final Duration FOREVER = Duration.ofHours(1);

  static {
    // A request counts as sent once its size is reported. Without that, no write is taken for lost.
    System.setProperty("GRPC_EXPERIMENTAL_SUPPORT_TRACING_MESSAGE_SIZES", "true");
  }

  private final EventLoop loop;
  private final String name;
  private final Map<String, NetworkLink> links = new LinkedHashMap<>(); // by endpoint
  private final CallOrder order = new CallOrder();
  private final ClientTracers tracers = new ClientTracers();
  private final RetryingProxy proxy;
  private final SimulatedFront front;
  private final Lane application;
  private SplittableRandom entropy;
  private Function<Endpoint, CompletableFuture<List<SocketAddress>>> dns;
  private boolean isPaused;

  SimulatedProcess(EventLoop loop, String name, List<SimulatedMember> members, Addressing kind) {
    this.loop = loop;
    this.name = name;
    this.entropy = loop.random().split();
    this.proxy = new RetryingProxy(loop, members);
    this.application = new Lane(loop, name, this::isPaused);
    for (SimulatedMember member : members) {
      NetworkLink link = new NetworkLink(loop, name, this::isPaused, order, tracers, member);
      link.setProxy(proxy);
      links.put(member.endpoint(), link);
    }
    this.front = new SimulatedFront(loop, kind, List.copyOf(links.values()));
    this.dns = endpoint -> CompletableFuture.completedFuture(front.lookUp(endpoint.host()));
  }

  /** Builds a connection of this process to all members, or a client that owns one. */
  public <T> T connect(ConnectionBuilder<T> builder) {
    return connect(builder, front.endpoints());
  }

  /** As {@link #connect(ConnectionBuilder)}, with these endpoints. */
  public <T> T connect(ConnectionBuilder<T> builder, List<String> endpoints) {
    return builder.endpoints(endpoints).environment(new Surroundings()).build();
  }

  /**
   * Has an endpoint lead to this member, as a DNS entry or a tunnel can. The member may belong to
   * any cluster.
   *
   * @return the new link behind the endpoint
   */
  public NetworkLink route(String endpoint, SimulatedMember member) {
    NetworkLink link = new NetworkLink(loop, name, this::isPaused, order, tracers, member);
    front.route(endpoint, link);
    return link;
  }

  /** Makes a member of any cluster a further backend of this process's load balancer. */
  public void addBackend(SimulatedMember member) {
    front.addBackend(new NetworkLink(loop, name, this::isPaused, order, tracers, member));
  }

  /**
   * Replaces the DNS of this process, which by default answers at once with the addresses from the
   * {@link #front}. See {@link Environment#lookUp} for how to make a lookup slow or fail.
   */
  public void setDns(Function<Endpoint, CompletableFuture<List<SocketAddress>>> given) {
    dns = given;
  }

  /** Runs code of the application after this time. It may block, and waits during a pause. */
  public void after(Duration delay, Runnable code) {
    application.after(delay, code);
  }

  /** Blocks the calling code of the application for this time. */
  public void work(Duration time) {
    block(() -> false, time);
  }

  private void block(BooleanSupplier isOver, Duration limit) {
    Lane blocking = loop.current();
    if (blocking != null && !blocking.equals(application)) {
      loop.fail(new AssertionError(blocking + " must not block"));
    }
    if (!loop.runUntil(isOver, Collections.min(List.of(limit, FOREVER)))
        && limit.compareTo(FOREVER) > 0) {
      throw new AssertionError(name + " blocks forever");
    }
    if (blocking != null) {
      loop.runUntil(() -> !isPaused, FOREVER);
    }
  }

  /** Stops all threads of this process, as a long garbage collection does. Its clock goes on. */
  public void pause() {
    loop.note(name, "is paused");
    isPaused = true;
  }

  /** Ends a pause. */
  public void resume() {
    if (isPaused) {
      loop.note(name, "continues");
      isPaused = false;
      loop.wake();
    }
  }

  public boolean isPaused() {
    return isPaused;
  }

  /** Seeds the unique ids. Processes with the same seed draw the same ones, as copies have done. */
  public void seedIds(long seed) {
    entropy = new SplittableRandom(seed);
  }

  /** Returns the link to a member. */
  public NetworkLink link(SimulatedMember member) {
    return Objects.requireNonNull(links.get(member.endpoint()));
  }

  public List<NetworkLink> links() {
    return List.copyOf(links.values());
  }

  public SimulatedFront front() {
    return front;
  }

  /** Returns the proxy in front of all links, which does nothing until it is told to. */
  public RetryingProxy proxy() {
    return proxy;
  }

  @Override
  public String toString() {
    return name;
  }

  private final class Surroundings implements Environment {
    private final Lane io = new Lane(loop, name + " I/O", () -> isPaused);

    @Override
    public Scheduler newScheduler() {
      return new ProcessScheduler();
    }

    @Override
    public ManagedChannelBuilder<?> newChannel(String target) {
      var builder =
          InProcessChannelBuilder.forTarget(target)
              .scheduledExecutorService(io)
              .intercept(new PromptCancel(), tracers);
      return new OrderlyChannel.Builder(builder, order);
    }

    @Override
    public CompletableFuture<List<SocketAddress>> lookUp(Endpoint endpoint) {
      return dns.apply(endpoint);
    }

    @Override
    public SocketAddress dial(InetSocketAddress address) {
      return front.dial(address);
    }

    @Override
    public boolean hasSentGoAway(SocketAddress dialed) {
      return links.values().stream().anyMatch(link -> link.hasSentGoAway(dialed));
    }
  }

  private final class ProcessScheduler extends ExecutorScheduler {
    ProcessScheduler() {
      super(
          new Lane(loop, name + " timers", () -> isPaused), loop::nanoTime, loop.random().split());
    }

    @Override
    public long uniqueId() {
      return entropy.nextLong(1, Long.MAX_VALUE);
    }

    /** Tasks of a pool overtake each other. */
    @Override
    public Executor callbacks() {
      return task -> application.after(loop.millis(0.001, 0.5), task);
    }

    @Override
    public void await(Future<?> future, Duration timeout) throws InterruptedException {
      super.await(future, timeout);
      if (Thread.currentThread() instanceof ApplicationThread thread) {
        thread.await((CompletableFuture<?>) future, timeout);
      } else {
        block(future::isDone, timeout);
      }
    }
  }
}
