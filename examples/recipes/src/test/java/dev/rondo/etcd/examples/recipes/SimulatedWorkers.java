package dev.rondo.etcd.examples.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.Epoch;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Three processes that run a recipe on simulated time, under faults that are drawn from a seed. A
 * process that dies is replaced. {@code -Drondo.seeds=1..1000} runs other seeds than the usual
 * ones.
 */
final class SimulatedWorkers implements AutoCloseable {
  static final Duration TIME_OF_FAULTS = ofSeconds(60);

  /** Ends the code of a process that dies. */
  private static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  /** A process of the recipe. */
  final class Worker {
    final String name = "worker-" + ++started;
    final SimulatedProcess process = cluster.newProcess();
    final Etcd etcd = connect(process);
    private boolean isDead;

    /** Lets the work take some time, in which the process may stall or die. */
    void work() {
      if (hasFaults && loop.chance(riskOfWork)) {
        stall();
      } else if (hasFaults && loop.chance(riskOfWork)) {
        kill();
      }
      process.work(loop.millis(1, 100));
      if (isDead) {
        throw new Death();
      }
    }

    /** Dies in the midst of its work. */
    void crash() {
      kill();
      throw new Death();
    }

    /** Often for longer than its session lives. */
    private void stall() {
      process.pause();
      faults.after(loop.millis(3_000, 25_000), process::resume);
    }

    /** Nothing that the process sends from now on arrives. Its blocked calls still have to end. */
    private void kill() {
      if (alive.remove(this)) {
        loop.note(name, "dies");
        isDead = true;
        process.links().forEach(NetworkLink::block);
        faults.after(loop.millis(100, 5_000), SimulatedWorkers.this::startWorker);
      }
    }

    private void cutOff() {
      process.links().forEach(NetworkLink::block);
      faults.after(
          loop.millis(1_000, 20_000),
          () -> process.links().stream().filter(link -> !isDead).forEach(NetworkLink::heal));
    }

    private void start() {
      try {
        repeat(recipe.apply(this));
      } catch (EtcdException e) { // ends the program, which its supervisor starts again
        kill();
        etcd.close();
      }
    }

    private void repeat(Callable<Boolean> round) {
      try {
        if (isDead) {
          throw new Death();
        }
        Duration pause = round.call() ? ofMillis(1) : ofMillis(500);
        process.after(pause, () -> repeat(round));
      } catch (Death e) {
        etcd.close();
      } catch (Exception e) {
        loop.fail(new AssertionError(name + " has ended", e));
      }
    }
  }

  final EventLoop loop;
  final SimulatedCluster cluster;
  final List<Worker> alive = new ArrayList<>();
  double riskOfWork;

  private final Lane faults;
  private final List<Etcd> clients = new ArrayList<>();
  private Function<Worker, Callable<Boolean>> recipe;
  private boolean hasFaults = true;
  private int started;

  SimulatedWorkers(long seed) {
    this.loop = new EventLoop(seed);
    this.cluster = new SimulatedCluster(loop, "3.6.5");
    this.faults = new Lane(loop, "faults", () -> false);
  }

  static void forEachSeed(LongConsumer run) {
    String range = System.getProperty("rondo.seeds", Lengths.areFull() ? "1..100" : "1..4");
    String[] bounds = range.split("\\.\\.", -1);
    LongStream.rangeClosed(Long.parseLong(bounds[0]), Long.parseLong(bounds[1]))
        .forEach(
            seed -> {
              try {
                run.accept(seed);
              } catch (AssertionError e) {
                throw new AssertionError(
                    "-Drondo.seeds=%d..%d: %s".formatted(seed, seed, e.getMessage()), e);
              }
            });
  }

  /** Returns a client that is closed at the end. */
  Etcd connect(SimulatedProcess process) {
    Etcd etcd = process.connect(Etcd.builder());
    clients.add(etcd);
    return etcd;
  }

  Epoch store() {
    return cluster.history().current();
  }

  /** Ends the simulation, which an exception in a listener or in the recipe would not. */
  void require(boolean condition, String otherwise) {
    if (!condition) {
      loop.fail(new AssertionError(otherwise));
    }
  }

  /**
   * Runs the workers until no more faults begin.
   *
   * @param program starts the recipe, and returns one round of its loop, which says whether the
   *     next one follows without a pause
   */
  void runUnderFaults(Function<Worker, Callable<Boolean>> program) {
    recipe = program;
    for (int i = 0; i < 3; i++) {
      startWorker();
    }
    for (int i = 0; i < 12; i++) {
      faults.after(ofMillis(loop.random().nextLong(TIME_OF_FAULTS.toMillis())), this::strike);
    }
    faults.after(TIME_OF_FAULTS, () -> hasFaults = false);
    cluster.advance(TIME_OF_FAULTS);
  }

  private void startWorker() {
    Worker worker = new Worker();
    alive.add(worker);
    worker.process.after(loop.millis(1, 500), worker::start);
  }

  private void strike() {
    SimulatedMember any = loop.oneOf(cluster.members());
    SimulatedMember leader = cluster.consensus().leader().orElse(any);
    switch (loop.random().nextInt(8)) {
      case 0 -> harm(leader, leader::kill);
      case 1 -> harm(any, any::kill);
      case 2 -> harm(leader, loop.chance(0.5) ? leader::freeze : leader::isolate);
      case 3 -> harm(any, any::freeze);
      case 4 -> cluster.consensus().compact(store().revision());
      default -> {
        if (!alive.isEmpty()) {
          Worker worker = loop.oneOf(alive);
          loop.oneOf(List.<Runnable>of(worker::kill, worker::stall, worker::cutOff)).run();
        }
      }
    }
  }

  private void harm(SimulatedMember member, Runnable fault) {
    if (member.isReachable()) {
      fault.run();
      faults.after(loop.millis(1_000, 15_000), member::heal);
    }
  }

  /** gRPC keeps each channel that is open, and with it the whole simulation. */
  @Override
  public void close() {
    alive.forEach(worker -> worker.isDead = true);
    List.copyOf(clients).forEach(Etcd::close);
    cluster.advance(TIME_OF_FAULTS);
  }
}
