package dev.rondo.etcd.seeds.lost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.testing.EventLoss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Contenders for a lock, a semaphore and a leadership, in clients that lose watch events at random.
 * The other workloads rely on complete watches, so this run has a cluster of its own.
 */
public final class LostEventsRun {
  private static final Duration DAY = Duration.ofDays(1);
  private static final List<Double> LOSS_RATES = List.of(0.02, 0.1, 0.3, 1.0);

  private record Client(SimulatedProcess process, Etcd etcd, EventLoss loss) {}

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final Lane checks;
  private final List<Client> clients = new ArrayList<>();
  private int unfinished;

  private LostEventsRun(EventLoop loop) {
    this.loop = loop;
    this.cluster = new SimulatedCluster(loop, loop.oneOf(List.of("3.4.23", "3.5.16", "3.7.4")));
    this.checks = new Lane(loop, "checks", () -> false);
  }

  /**
   * Runs the contenders until all have had their turn, and returns how many responses were lost.
   */
  public static int run(EventLoop loop) {
    return new LostEventsRun(loop).run();
  }

  private int run() {
    for (int count = 2 + loop.random().nextInt(2); count > 0; count--) {
      connect(loop.oneOf(LOSS_RATES));
    }
    int permits = 2 + loop.random().nextInt(2);
    contend(
        "lock",
        1,
        client ->
            (loop.chance(0.2) ? client.readLock("lock") : client.lock("lock")).acquireAsync(DAY));
    contend(
        "semaphore", permits, client -> client.semaphore("semaphore", permits).acquireAsync(DAY));
    contend("election", 1, client -> client.election("election").campaignAsync("elected", DAY));
    ObserverCheck observers = new ObserverCheck(cluster, checks, "election");
    clients.forEach(client -> observers.observe(client.etcd().coordination()));
    if (loop.chance(0.3)) {
      compactSteadily();
    }

    boolean isDone =
        loop.runUntil(() -> unfinished == 0 && observers.areCurrent(), Duration.ofHours(1));

    assertThat(isDone).as("all contenders have finished").isTrue();
    checks.shutdownNow();
    clients.forEach(client -> client.etcd().close());
    return clients.stream().mapToInt(client -> client.loss().lost()).sum();
  }

  private void connect(double lossRate) {
    SimulatedProcess process = cluster.newProcess();
    loop.note(process, "loses events at a rate of", lossRate);
    EventLoss loss = new EventLoss(() -> loop.chance(lossRate));
    Etcd etcd =
        process.connect(Etcd.builder().grpc(GrpcTuning.builder().interceptor(loss).build()));
    clients.add(new Client(process, etcd, loss));
  }

  private void compactSteadily() {
    checks.after(
        loop.millis(50, 2_000),
        () -> {
          cluster.consensus().compact(cluster.history().current().revision());
          compactSteadily();
        });
  }

  /** Starts single contenders, and bursts that are large enough for a mirror. */
  private void contend(
      String name,
      int permits,
      Function<CoordinationClient, CompletableFuture<? extends HeldLock>> start) {
    TurnCheck turns = new TurnCheck(cluster, checks, name, permits);
    for (int groups = 2 + loop.random().nextInt(3); groups > 0; groups--) {
      Client client = loop.oneOf(clients);
      Duration delay = loop.millis(1, 1_000);
      for (int size = loop.chance(0.3) ? 4 + loop.random().nextInt(3) : 1; size > 0; size--) {
        unfinished++;
        client
            .process()
            .after(delay, () -> await(client, start.apply(client.etcd().coordination()), turns));
      }
    }
  }

  private void await(
      Client client, CompletableFuture<? extends HeldLock> attempt, TurnCheck turns) {
    if (loop.chance(0.15)) {
      client.process().after(loop.millis(1, 3_000), () -> attempt.cancel(true));
    }
    var unused =
        attempt.whenComplete(
            (held, failure) -> {
              if (attempt.isCancelled()) {
                unfinished--;
              } else if (failure != null) {
                loop.fail(failure);
              } else {
                turns.served(held.token());
                client.process().after(loop.millis(1, 500), () -> release(held));
              }
            });
  }

  private void release(HeldLock held) {
    if (held instanceof Leadership leader && loop.chance(0.2)) {
      leader.proclaim("leaving");
    }
    var unused = held.closeAsync().thenRun(() -> unfinished--);
  }
}
