package dev.rondo.etcd.companion.rpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sits between the sockets of a server and the rest of its pipelines, TLS included, and simulates
 * what happens to the sockets of a process that is stopped, killed or far away.
 *
 * <p>Methods return when their effect is in force, so they must not be called on an event loop.
 */
final class FaultGate {
  private final EventLoopGroup loops;
  private final Set<GatedConnection> connections = ConcurrentHashMap.newKeySet();
  private volatile List<GatedListener> listeners = List.of(); // set by the thread that starts them
  private volatile int readAhead;
  private volatile long delayNanos;
  private volatile boolean shut;
  private volatile boolean ended;

  FaultGate(EventLoopGroup loops) {
    this.loops = loops;
  }

  /**
   * Creates a listening socket. Called once for each port, when its server binds.
   *
   * @param entrance adds the handlers next to the gate to the pipeline of each connection
   */
  GatedListener listener(Consumer<ChannelPipeline> entrance) {
    var created = new GatedListener(this, entrance);
    listeners = Stream.concat(listeners.stream(), Stream.of(created)).toList();
    return created;
  }

  /** Adds a connection that was just accepted, and has no event loop yet. */
  void add(GatedConnection connection) {
    connections.add(connection);
    connection.closeFuture().addListener(closed -> connections.remove(connection));
  }

  /**
   * Called on the event loop of a new connection, before it reads. A concurrent {@link #shut}
   * either finds the connection registered, or the connection sees that the gate is shut when it
   * starts to read.
   */
  void enter(GatedConnection connection) {
    if (ended) {
      connection.reset();
    }
  }

  int connections() {
    return connections.size();
  }

  /** Returns whether a connection may read on, after it has read this much at the shut gate. */
  boolean allowsReading(long bytesWhileShut) {
    return !shut || bytesWhileShut < readAhead;
  }

  boolean isShut() {
    return shut;
  }

  /**
   * Stops reading, writing and closing on all connections. New connections are accepted, but not
   * served.
   *
   * @param readAhead about how many bytes each connection still reads
   */
  void shut(int readAhead) {
    this.readAhead = readAhead;
    shut = true;
    onEachLoop(GatedConnection::hold);
  }

  /** Continues with everything that was held back, in its original order. */
  void open() {
    shut = false;
    onEachLoop(GatedConnection::release);
  }

  long delayNanos() {
    return delayNanos;
  }

  /** Delays what all connections send, including what they hold already. Zero ends the delay. */
  void delay(Duration delay) {
    delayNanos = delay.toNanos();
    onEachLoop(GatedConnection::applyDelay);
  }

  /** Stops listening, and resets all connections, whether the gate is shut or not. */
  void reset() {
    end(GatedConnection::reset);
  }

  /** Stops listening, and closes all connections, whether the gate is shut or not. */
  void hangUp() {
    end(GatedConnection::hangUp);
  }

  /** Stops listening and ends all connections, even if the event loops are dead or stuck. */
  void cutOff() {
    var listening = listeners;
    for (int i = 0; i < listening.size(); i++) { // without an iterator: the heap may be full
      listening.get(i).stopAccepting();
    }
    for (var connection : connections) {
      connection.cutOff();
    }
  }

  private void end(Consumer<GatedConnection> farewell) {
    ended = true;
    for (var listening : listeners) {
      listening.close().syncUninterruptibly();
    }
    onEachLoop(farewell);
    passSelectors();
  }

  private void onEachLoop(Consumer<GatedConnection> action) {
    var done = new ArrayList<Future<?>>();
    for (GatedConnection connection : connections) {
      Channel channel = connection; // declares the same type of eventLoop() in Netty 4.1 and 4.2
      if (channel.isRegistered()) {
        done.add(channel.eventLoop().submit(() -> action.accept(connection)));
      }
    }
    done.forEach(Future::syncUninterruptibly);
  }

  /**
   * Waits until closed connections have really ended. Netty releases the socket of a closed channel
   * only when its event loop runs the selector again. An event loop runs its selector before it
   * fetches delayed tasks, and fetches them only once per round. So a task that another task
   * schedules without delay runs after the selector.
   */
  private void passSelectors() {
    var passed = new ArrayList<Future<?>>();
    for (EventExecutor loop : loops) {
      Promise<Void> promise = loop.newPromise();
      loop.execute(() -> promiseLater(loop, promise));
      passed.add(promise);
    }
    passed.forEach(Future::syncUninterruptibly);
  }

  private static void promiseLater(EventExecutor loop, Promise<Void> promise) {
    var unused = loop.schedule(() -> promise.trySuccess(null), 0, TimeUnit.NANOSECONDS);
  }
}
