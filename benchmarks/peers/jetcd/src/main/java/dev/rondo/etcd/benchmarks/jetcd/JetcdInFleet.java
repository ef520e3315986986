package dev.rondo.etcd.benchmarks.jetcd;

import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.bytes;

import dev.rondo.etcd.benchmarks.instances.FleetClient;
import dev.rondo.etcd.benchmarks.instances.FleetWorker;
import dev.rondo.etcd.benchmarks.instances.FleetWorkload;
import io.etcd.jetcd.Client;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * jetcd as one client of a fleet. All clients share one Vert.x and one executor, and otherwise have
 * the default settings. Calls have no timeout, because a retry would add a second login.
 */
public final class JetcdInFleet implements FleetClient {
  private final Client client;

  private JetcdInFleet(String[] endpoints, Vertx vertx, ExecutorService executor) {
    client =
        Client.builder()
            .endpoints(endpoints)
            .user(bytes(FleetWorkload.USER))
            .password(bytes(FleetWorkload.USER))
            .vertx(vertx)
            .executorService(executor)
            .build();
  }

  public static void main(String[] endpoints) {
    Vertx vertx = Vertx.vertx();
    ExecutorService executor = Executors.newCachedThreadPool();
    FleetWorker.serve(() -> new JetcdInFleet(endpoints, vertx, executor));
  }

  /** Takes one step after the other, because each call that finds no token would log in. */
  @Override
  public void start(String id, Consumer<String> markers) {
    var registration = new JetcdRegistration(client, id);
    var unused = new JetcdCache(client, markers).load().thenRun(registration::register);
  }

  @Override
  public CompletableFuture<?> read(String key) {
    return client.getKVClient().get(bytes(key));
  }
}
