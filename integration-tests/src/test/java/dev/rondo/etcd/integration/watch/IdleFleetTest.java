package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.fault.BusyLoops;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what many clients that only watch and keep a lease do without a fault. */
@FullRun.Heavy
@Timeout(900)
class IdleFleetTest {
  private static final int CLIENTS = Integer.getInteger("rondo.clients", 50);
  private static final Duration LENGTH =
      Duration.ofSeconds(Integer.getInteger("rondo.seconds", 60));
  private static final Pattern REQUESTS =
      Pattern.compile("grpc_server_msg_received_total\\{.*} (\\S+)");

  private final EtcdBackend backend = EtcdBackend.any();
  private final List<Etcd> fleet = new ArrayList<>();
  private final List<ConnectionEvent> moves = new CopyOnWriteArrayList<>();
  @AutoClose private final EtcdCluster cluster = backend.cluster().members(3).start();

  @BeforeEach
  void start() {
    for (int i = 0; i < CLIENTS; i++) {
      Etcd client = Etcd.builder().endpoints(cluster.endpoints()).listener(this::onEvent).build();
      fleet.add(client);
      client.kv().cache(KeyRange.prefix("config/"));
      client.kv().watch(KeyRange.prefix("services/"), batch -> {});
    }
    moves.clear();
  }

  private void onEvent(ConnectionEvent event) {
    if (event instanceof ConnectionEvent.Rotated moved && !moved.operation().equals("get")) {
      moves.add(moved);
    }
  }

  @AfterEach
  void close() {
    fleet.forEach(Etcd::close);
  }

  @Test
  void noWatchFailsOverAndEachClientSendsAboutOneRequestPerSecond() {
    double requests = -requests();
    Duration cpu = cpu();
    long lines = logLines();

    Sleep.of(LENGTH);

    double rate = (requests + requests()) / CLIENTS / LENGTH.toSeconds();
    System.out.printf(
        "[figure] %s, %d idle clients for %s: %.2f requests a second each, %.3f processors of etcd, %d lines in its log, %d moves%n",
        backend,
        CLIENTS,
        LENGTH,
        rate,
        (double) cpu().minus(cpu).toMillis() / LENGTH.toMillis(),
        logLines() - lines,
        moves.size());
    assertThat(moves).isEmpty();
    // The first minute has 60 heartbeats, one change of slot, and a few requests for status,
    // progress and version.
    assertThat(rate).isLessThan(1.15);
  }

  @Test
  void underCpuLoadWatchFailoversAreRareAndNoLeaseIsLost() throws Exception {
    List<KeptLease> leases =
        fleet.stream().map(each -> each.leases().keep(Duration.ofSeconds(10))).toList();

    try (BusyLoops unused = new BusyLoops(20)) {
      Sleep.of(LENGTH);
    }

    System.out.printf(
        "[figure] %s, %d idle clients for %s on a busy machine: %d moves%n",
        backend, CLIENTS, LENGTH, moves.size());
    assertThat(leases).noneMatch(lease -> lease.whenLost().isDone());
    assertThat((long) moves.size())
        .isLessThanOrEqualTo(CLIENTS * Math.max(1, LENGTH.toMinutes()) / 2);
  }

  /** Counts the messages of all calls and streams. */
  private double requests() {
    return cluster.members().stream()
        .flatMap(member -> REQUESTS.matcher(member.metrics()).results())
        .mapToDouble(line -> Double.parseDouble(line.group(1)))
        .sum();
  }

  private Duration cpu() {
    return cluster.members().stream()
        .map(member -> member.process().info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private long logLines() {
    return cluster.members().stream()
        .mapToLong(member -> Assertions.linesOf(member.log()).size())
        .sum();
  }
}
