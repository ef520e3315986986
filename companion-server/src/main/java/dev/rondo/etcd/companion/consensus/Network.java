package dev.rondo.etcd.companion.consensus;

import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The network of a cluster whose members share a JVM. It carries calls between members over
 * directed links, which can be cut and delayed. A request takes the link from the caller to the
 * callee, and the response takes the link back.
 *
 * <p>Calls on a cut link fail immediately instead of hanging, so that a fault shows in the
 * behaviour of the protocol and not in blocked threads. Safe for use by many threads.
 *
 * @param <C> the type on which members call each other
 */
public final class Network<C> implements AutoCloseable {
  private static final int IDLE_SECONDS = 5;
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final UUID id = UUID.randomUUID();
  private final ConcurrentHashMap<Long, C> attached = new ConcurrentHashMap<>();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<Link, Delay> delays = new ConcurrentHashMap<>();
  private final Set<InFlightCall<C, ?>> inFlightCalls = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor workers;
  private final ScheduledThreadPoolExecutor clock;

  /**
   * Creates a network without members and faults. It starts threads on demand and ends them when
   * they are idle.
   */
  public Network() {
    var threads = threads("network-" + COUNT.incrementAndGet());
    workers =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads,
            new ThreadPoolExecutor.DiscardPolicy()); // after close, when all calls have failed
    clock = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    clock.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    clock.allowCoreThreadTimeOut(true);
  }

  /**
   * Puts all threads into the thread group of the network's creator, whichever thread starts them.
   */
  private static ThreadFactory threads(String name) {
    var group = Thread.currentThread().getThreadGroup();
    var count = new AtomicInteger();
    return task -> {
      var thread = new Thread(group, task, name + "-" + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Returns an id that no other network has. */
  public UUID id() {
    return id;
  }

  /** Attaches a member: others can call it on {@code callee}, and it can call others. */
  public void attach(long member, C callee) {
    if (attached.putIfAbsent(member, callee) != null) {
      throw new IllegalStateException(
          "internal error: member "
              + Long.toHexString(member)
              + " is attached already; this is a bug in the companion");
    }
  }

  /** Detaches a member. Calls in flight to it and from it are lost. */
  public void detach(long member) {
    attached.remove(member);
    inFlightCalls.forEach(inFlightCall -> inFlightCall.memberGone(member));
  }

  /** Cuts a link. Messages in flight on it are lost. */
  public void cut(long from, long to) {
    var link = new Link(from, to);
    cut.add(link);
    inFlightCalls.forEach(inFlightCall -> inFlightCall.linkCut(link));
  }

  /** Removes the cut and the delay of a link. */
  public void heal(long from, long to) {
    var link = new Link(from, to);
    cut.remove(link);
    delays.remove(link);
  }

  /**
   * Delays messages that are sent on a link from now on by {@code delay} plus a random time of up
   * to {@code jitter}.
   */
  public void delay(long from, long to, Duration delay, Duration jitter) {
    delays.put(new Link(from, to), new Delay(delay, jitter));
  }

  /**
   * Calls another member. A thread of the network runs {@code request} on the callee of {@code to}.
   * The result is returned unchanged, including exceptions.
   *
   * <p>Fails with {@link NotDeliveredException} if {@code request} was not run and never will be,
   * and with {@link AnswerLostException} if it was run but its response was lost.
   */
  public <R> CompletableFuture<R> call(
      long from, long to, Function<? super C, CompletableFuture<R>> request) {
    var inFlightCall = new InFlightCall<C, R>(this, new Link(from, to), request);
    inFlightCalls.add(inFlightCall);
    inFlightCall.depart();
    return inFlightCall.result();
  }

  void landed(InFlightCall<C, ?> inFlightCall) {
    inFlightCalls.remove(inFlightCall);
  }

  boolean isPassable(Link link) {
    return attached.containsKey(link.from())
        && attached.containsKey(link.to())
        && !cut.contains(link);
  }

  @Nullable C callee(long member) {
    return attached.get(member);
  }

  boolean isDelayed(Link link) {
    return delays.containsKey(link);
  }

  /** Runs {@code departure} on a thread of the network after the delay of the link. */
  void send(Link link, Runnable departure) {
    var delay = delays.get(link);
    if (delay == null) {
      workers.execute(departure);
    } else {
      var unused =
          clock.schedule(() -> workers.execute(departure), delay.nextNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Fails all calls in flight and ends the threads. */
  @Override
  public void close() {
    attached.clear();
    inFlightCalls.forEach(InFlightCall::lose);
    clock.shutdownNow();
    workers.shutdownNow();
  }
}
