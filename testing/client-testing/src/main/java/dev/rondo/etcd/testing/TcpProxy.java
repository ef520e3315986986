package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.Patience.PATIENCE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Forwards TCP connections to one target and injects faults on request.
 *
 * <p>Faults are combined until {@link #heal}: a proxy may delay data and then also withhold it.
 * Each method returns once its fault is in effect. If the target is down, the proxy accepts a
 * client's connection and then resets it.
 *
 * <p>Thread-safe. One daemon thread serves all connections of a proxy.
 */
public final class TcpProxy implements AutoCloseable {
  /** The direction of the data on a connection. */
  public enum Direction {
    TO_TARGET,
    TO_CLIENT
  }

  /**
   * The faults of one direction: data is delayed by {@code delayNanos}, or withheld until the fault
   * is healed, and each connection passes no more than {@code bytesPerSecond}.
   */
  record DirectionFaults(boolean withheld, long delayNanos, long bytesPerSecond) {
    static final DirectionFaults FORWARDED = new DirectionFaults(false, 0, Long.MAX_VALUE);

    boolean isLimited() {
      return bytesPerSecond != Long.MAX_VALUE;
    }
  }

  private final InetSocketAddress address;
  private final boolean ownsPort;
  private final Selector selector;
  private final Thread thread;
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final AtomicLong accepted = new AtomicLong();
  private volatile int open;
  private volatile boolean closed;

  // Used only by the thread of the proxy.
  private final List<ProxiedConnection> connections = new ArrayList<>();
  private final Map<Direction, DirectionFaults> treatments = new EnumMap<>(Direction.class);
  private InetSocketAddress target;
  private @Nullable ServerSocketChannel listener;
  private long alarm = System.nanoTime(); // when a timer wakes the selector, or last did

  private TcpProxy(InetSocketAddress address, InetSocketAddress target, boolean ownsPort) {
    this.address = address;
    this.target = target;
    this.ownsPort = ownsPort;
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector", e);
    }
    this.thread = new Thread(this::run, "tcp-bridge-" + address.getPort());
    thread.setDaemon(true);
  }

  /** Starts a proxy on a free port of 127.0.0.1. */
  public static TcpProxy to(String targetHost, int targetPort) {
    return between("127.0.0.1", targetHost, targetPort);
  }

  /**
   * Starts a proxy on the same port of another local address, as if the target had moved there.
   * Close it before this one, which owns the port.
   */
  public TcpProxy onOtherAddress(String listenAddress, String targetHost, int targetPort) {
    return start(
        new InetSocketAddress(listenAddress, port()),
        new InetSocketAddress(targetHost, targetPort),
        false);
  }

  /** Starts a proxy on a free port of one local address, such as 127.0.0.2. */
  public static TcpProxy between(String listenAddress, String targetHost, int targetPort) {
    return start(
        new InetSocketAddress(listenAddress, Ports.take()),
        new InetSocketAddress(targetHost, targetPort),
        true);
  }

  private static TcpProxy start(
      InetSocketAddress address, InetSocketAddress target, boolean ownsPort) {
    var bridge = new TcpProxy(address, target, ownsPort);
    bridge.thread.start();
    try {
      bridge.heal();
      return bridge;
    } catch (RuntimeException e) {
      bridge.close();
      throw e;
    }
  }

  /**
   * Returns the port of the proxy, which it keeps until it is closed, even while it refuses
   * connections.
   */
  public int port() {
    return address.getPort();
  }

  /** Returns {@code host:port} of the proxy. */
  public String authority() {
    return address.getHostString() + ":" + address.getPort();
  }

  InetSocketAddress address() {
    return address;
  }

  /** Forwards new connections to another target. Open connections keep theirs. */
  public void retarget(String targetHost, int targetPort) {
    command(() -> target = new InetSocketAddress(targetHost, targetPort));
  }

  /** Resets all open connections, and continues to accept new ones. */
  public void cut() {
    command(this::resetAll);
  }

  /** Resets all open connections, and refuses new ones until healed. */
  public void refuse() {
    command(
        () -> {
          stopListening();
          resetAll();
        });
  }

  /**
   * Forwards nothing more over the open connections and notifies neither side, like a NAT or
   * firewall that has dropped them. New connections are served.
   */
  public void forget() {
    command(() -> connections.forEach(ProxiedConnection::forget));
  }

  /**
   * Forwards nothing in either direction until healed. Open connections stay open, and new ones are
   * accepted. Withheld data arrives after healing, as after the repair of a broken network path.
   */
  public void blackhole() {
    withhold(Direction.TO_TARGET);
    withhold(Direction.TO_CLIENT);
  }

  /** Delays all data by this much in each direction, so a round trip takes twice as long. */
  public void delay(Duration delay) {
    delay(Direction.TO_TARGET, delay);
    delay(Direction.TO_CLIENT, delay);
  }

  /** Limits the throughput in each direction of each connection. */
  public void limit(long bytesPerSecond) {
    for (Direction direction : Direction.values()) {
      change(
          direction,
          before -> new DirectionFaults(before.withheld(), before.delayNanos(), bytesPerSecond));
    }
  }

  /** Ends all faults, and accepts connections. */
  public void heal() {
    heal(Direction.TO_TARGET);
    heal(Direction.TO_CLIENT);
    command(this::listen);
  }

  public void withhold(Direction direction) {
    change(
        direction,
        before -> new DirectionFaults(true, before.delayNanos(), before.bytesPerSecond()));
  }

  public void delay(Direction direction, Duration delay) {
    change(
        direction,
        before -> new DirectionFaults(before.withheld(), delay.toNanos(), before.bytesPerSecond()));
  }

  private void change(Direction direction, UnaryOperator<DirectionFaults> change) {
    command(() -> treatments.put(direction, change.apply(treatment(direction))));
  }

  public void heal(Direction direction) {
    command(() -> treatments.remove(direction));
  }

  /** Accepts connections again after {@link #refuse}. Other faults stay. */
  public void accept() {
    command(this::listen);
  }

  /** Returns the number of open connections, including those whose data is withheld. */
  public int connections() {
    return open;
  }

  /** Returns the total number of accepted connections. */
  public long accepted() {
    return accepted.get();
  }

  /** Resets all connections and releases the port. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    selector.wakeup();
    try {
      thread.join(PATIENCE.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (ownsPort) {
      Ports.release(port());
    }
  }

  @Override
  public String toString() {
    return "bridge " + authority();
  }

  /** Runs a command on the thread of the proxy and waits for its completion. */
  private void command(Runnable command) {
    var done = new CompletableFuture<Void>();
    commands.add(
        () -> {
          try {
            command.run();
            // Closed channels are only deregistered by a selection.
            selector.selectNow();
            done.complete(null);
          } catch (IOException | RuntimeException e) {
            done.completeExceptionally(e);
          }
        });
    selector.wakeup();
    if (closed) {
      throw new IllegalStateException(this + " is closed");
    }
    done.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private void run() {
    try {
      while (!closed) {
        select();
        runCommands();
        selector.selectedKeys().clear();
        acceptAll();
        moveAll();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(this + " broke", e);
    } finally {
      stopListening();
      resetAll();
      closeSelector();
      runCommands(); // completes the remaining commands, which fail
    }
  }

  private void runCommands() {
    for (var command = commands.poll(); command != null; command = commands.poll()) {
      command.run();
    }
  }

  /** Waits for a socket, for a command, or until the next byte is due. */
  private void select() throws IOException {
    long now = System.nanoTime();
    long shortest = Long.MAX_VALUE;
    for (var connection : connections) {
      shortest = Math.min(shortest, connection.nanosToNextByte(now, this::treatment));
    }
    if (shortest == Long.MAX_VALUE) {
      selector.select();
      return;
    }
    // A selector counts whole milliseconds, so its timeout alone would add up to one to each delay.
    if (alarm - now <= 0 || shortest < alarm - now) {
      alarm = now + shortest;
      CompletableFuture.delayedExecutor(shortest, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(selector::wakeup);
    }
    selector.select(TimeUnit.NANOSECONDS.toMillis(shortest) + 1);
  }

  private void acceptAll() throws IOException {
    if (listener == null) {
      return;
    }
    for (var client = listener.accept(); client != null; client = listener.accept()) {
      accepted.incrementAndGet();
      try {
        connections.add(new ProxiedConnection(client, target, selector));
      } catch (IOException e) {
        client.close(); // the client has disconnected already
      }
    }
  }

  private void moveAll() {
    long now = System.nanoTime();
    connections.removeIf(connection -> !connection.move(now, this::treatment));
    open = connections.size();
  }

  private DirectionFaults treatment(Direction direction) {
    return treatments.getOrDefault(direction, DirectionFaults.FORWARDED);
  }

  private void listen() {
    if (listener != null) {
      return;
    }
    try {
      var channel = ServerSocketChannel.open();
      try {
        channel.bind(address);
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_ACCEPT);
        listener = channel;
      } finally {
        if (listener == null) {
          channel.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + authority(), e);
    }
  }

  private void stopListening() {
    if (listener == null) {
      return;
    }
    try {
      listener.close();
      listener = null;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot stop listening on " + authority(), e);
    }
  }

  private void resetAll() {
    connections.forEach(ProxiedConnection::reset);
    connections.clear();
    open = 0;
  }

  private void closeSelector() {
    try {
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close the selector of " + this, e);
    }
  }
}
