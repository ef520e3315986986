package dev.rondo.etcd.integration.packaging;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The application around the examples of the documentation: has the variables and methods that they
 * use, and runs all of them twice. {@link DocumentedPage} writes a subclass for each page.
 */
@SuppressWarnings("resource") // ends with the process
abstract class ExampleProgram {
  /** An example. */
  @FunctionalInterface
  interface Example {
    void run() throws Exception;
  }

  record Order(String state) {}

  /** The examples by where they stand. The subclass adds them. */
  final Map<String, Example> examples = new LinkedHashMap<>();

  final List<String> endpoints;
  final Etcd etcd;
  final Connection connection;
  final KvClient kv;
  final LeaseClient leases;
  final CoordinationClient coordination;
  final LeaseId lease;
  final KeyCache orders;
  final Codec<Order> codec =
      Codec.of(order -> Bytes.utf8(order.state()), bytes -> new Order(bytes.utf8()));
  final TypedKv<Order> view;
  final Revision revision;
  final Revision seen = Revision.of(1);
  final Bytes key = Bytes.utf8("orders/20");

  private final Runnable step;
  private final boolean isEndless;

  /** Creates a program that ends the loops of the examples. */
  ExampleProgram(List<String> endpoints, Etcd etcd) {
    this(endpoints, etcd, etcd.coordination(), () -> {}, false);
  }

  /**
   * Creates a program whose loops go on until their thread is interrupted.
   *
   * @param namespace of its elections
   * @param step is called for each piece of work that an example does
   */
  ExampleProgram(List<String> endpoints, Etcd etcd, String namespace, Runnable step) {
    this(endpoints, etcd, etcd.coordination().namespace(Bytes.utf8(namespace)), step, true);
  }

  private ExampleProgram(
      List<String> endpoints,
      Etcd etcd,
      CoordinationClient coordination,
      Runnable step,
      boolean isEndless) {
    this.step = step;
    this.isEndless = isEndless;
    this.endpoints = endpoints;
    this.etcd = etcd;
    this.connection = etcd.connection();
    this.kv = etcd.kv();
    this.leases = etcd.leases();
    this.coordination = coordination;
    this.lease = leases.keep(Duration.ofSeconds(10)).id();
    this.orders = kv.cache(KeyRange.prefix("orders/"));
    this.view = kv.typed("orders/", codec);
    kv.put("owner", "me");
    this.revision = kv.put("orders/17", "paid").header().revision();
  }

  /**
   * Runs all examples twice, and ends the process.
   *
   * @param arguments the endpoints with commas between them, and then the names of the subclasses
   */
  public static void main(String[] arguments) throws Exception {
    List<String> endpoints = List.of(arguments[0].split(",", -1));
    Etcd etcd = Etcd.builder().endpoints(endpoints).build();
    List<ExampleProgram> programs = new ArrayList<>();
    for (String name : List.of(arguments).subList(1, arguments.length)) {
      Class<? extends ExampleProgram> type = Class.forName(name).asSubclass(ExampleProgram.class);
      programs.add(
          type.getDeclaredConstructor(List.class, Etcd.class).newInstance(endpoints, etcd));
    }
    for (int i = 0; i < 2; i++) {
      for (ExampleProgram program : programs) {
        for (Map.Entry<String, Example> each : program.examples.entrySet()) {
          run(each.getKey(), each.getValue());
        }
      }
    }
    System.exit(0);
  }

  private static void run(String name, Example example) throws InterruptedException {
    Thread thread = new Thread(() -> runToItsEnd(name, example), name);
    thread.start();
    thread.join(TimeUnit.SECONDS.toMillis(20));
    if (thread.isAlive()) {
      for (StackTraceElement frame : thread.getStackTrace()) {
        System.err.println(frame);
      }
      fail(name, new IllegalStateException("still running"));
    }
  }

  private static void runToItsEnd(String name, Example example) {
    try {
      example.run();
    } catch (Exception | AssertionError e) {
      fail(name, e);
    }
  }

  private static void fail(String name, Throwable failure) {
    System.err.println(name + " fails:");
    failure.printStackTrace();
    System.exit(1);
  }

  /** Runs an example that waits for one change after the other, until it is interrupted. */
  void awhile(Example example) throws Exception {
    if (isEndless) {
      example.run();
      return;
    }
    Thread thread = Thread.currentThread();
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(thread::interrupt);
    try {
      example.run();
    } catch (EtcdException e) {
      if (!Thread.interrupted()) {
        throw e;
      }
    }
  }

  void show(Object what) {
    step.run();
  }

  void stopWorking() {}

  void work() {}

  void serve() {}

  void startWorker(KeptLease shared) {
    shared.close();
  }

  void runSchedulerUntilInterrupted(KvClient leader) {
    do {
      leader.put("schedule", "1");
      step.run();
    } while (isEndless);
  }

  void schedule(KvClient leader) {
    leader.put("schedule", "2");
    step.run();
    if (!isEndless) {
      Thread.currentThread().interrupt(); // ends the task, which ends the leadership
    }
  }

  void apply(Object change) {
    step.run();
  }
}
