package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests closing while the cluster cannot be reached. All kinds of handles are closed at the same
 * time, each with a client of its own.
 */
class CloseDuringOutageTest {
  /** For leases and calls: no test ends because of it. */
  private static final Duration LONG = Duration.ofMinutes(10);

  /** So many that two seconds for each would exceed the patience. */
  private static final int MANY = 16;

  /** What is open, and whether closing it deletes a key and therefore waits. */
  private enum Handle {
    WATCH(false),
    CACHE(false),
    GROUP(false),
    LEASE(true),
    BOUND_KEY(true),
    SESSION(true),
    GROUP_MEMBER(true),
    LOCK(true),
    LEADERSHIP(true);

    final boolean waits;

    Handle(boolean waits) {
      this.waits = waits;
    }
  }

  private static EtcdCluster cluster;

  private final URI endpoint = URI.create(cluster.endpoints().get(0));
  private final TcpProxy proxy = TcpProxy.to(endpoint.getHost(), endpoint.getPort());
  private final String prefix = UUID.randomUUID() + "/";
  private final Etcd observer = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final List<Application> applications =
      Stream.of(Handle.values()).map(Application::new).toList();

  @BeforeAll
  static void start() {

    cluster = EtcdBackend.any().cluster().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void close() {
    applications.forEach(application -> application.etcd.close());
    observer.close();
    proxy.close();
  }

  @Test
  void closesPromptlyWhileConnectionsAreRefused() {
    closesInTime("refused", proxy::refuse);
  }

  @Test
  @FullRun.BeforeRelease
  void closesPromptlyWhileTheNetworkDropsAllTraffic() {
    closesInTime("dropped", proxy::blackhole);
  }

  private void closesInTime(String name, Runnable fault) {
    applications.forEach(application -> application.open(MANY));

    fault.run();
    applications.forEach(application -> application.closer.start());

    for (Application application : applications) {
      System.out.printf(
          "[figure] closing %d of %s, %s: %d ms%n",
          MANY, application.kind, name, application.awaitClosed().toMillis());
    }
  }

  @Test
  void keysAreDeletedIfTheOutageIsShort() {
    applications.forEach(application -> application.open(1));
    List<Application> waiting = applications.stream().filter(each -> each.kind.waits).toList();
    assertThat(keys()).hasSameSizeAs(waiting);
    proxy.refuse();
    await().until(() -> waiting.stream().allMatch(Application::isRefused));

    waiting.forEach(application -> application.closer.start());
    await().until(() -> waiting.stream().allMatch(Application::isWaiting));
    proxy.accept();
    waiting.forEach(Application::awaitClosed);

    assertThat(keys()).isEmpty();
  }

  private List<KeyValue> keys() {
    return observer.kv().get(KeyRange.prefix(prefix)).kvs();
  }

  /** Closes its handles one after another and then its client, as a framework does. */
  private final class Application {
    final Handle kind;
    final Etcd etcd =
        Etcd.builder()
            .endpoints("http://" + proxy.authority())
            .calls(call -> call.timeout(LONG))
            .build();
    final CoordinationClient coordination = etcd.coordination().withTtl(LONG);
    final List<AutoCloseable> handles = new ArrayList<>();
    final FutureTask<Duration> closing = new FutureTask<>(this::closeAll);
    final Thread closer = new Thread(closing);

    Application(Handle kind) {
      this.kind = kind;
    }

    void open(int count) {
      for (int i = 0; i < count; i++) {
        handles.add(open(prefix + kind + i));
      }
    }

    private AutoCloseable open(String key) {
      return switch (kind) {
        case WATCH -> etcd.kv().watch(KeyRange.key(key), batch -> {});
        case CACHE -> etcd.kv().cache(KeyRange.key(key));
        case GROUP -> coordination.group(key);
        case LEASE -> {
          KeptLease lease = etcd.leases().keep(LONG);
          etcd.kv().put(key, "", put -> put.lease(lease.id()));
          yield lease;
        }
        case BOUND_KEY -> {
          SelfHealingLease lease = etcd.leases().selfHealing(LONG);
          lease.bind(key, "");
          yield lease;
        }
        case SESSION -> {
          Session session = coordination.session(LONG);
          coordination.with(session).lock(key).acquire(PATIENCE);
          yield session;
        }
        case GROUP_MEMBER -> coordination.group(key, LONG).join("a", "");
        case LOCK -> coordination.lock(key).acquire(PATIENCE);
        case LEADERSHIP -> coordination.election(key).campaign("a", PATIENCE);
      };
    }

    private Duration closeAll() throws Exception {
      long start = System.nanoTime();
      for (AutoCloseable handle : handles) {
        handle.close();
      }
      etcd.close();
      return Duration.ofNanos(System.nanoTime() - start);
    }

    boolean isRefused() {
      return etcd.connection().endpoints().get(0).state() != State.CONNECTED;
    }

    boolean isWaiting() {
      return closer.getState() == Thread.State.WAITING
          || closer.getState() == Thread.State.TIMED_WAITING;
    }

    Duration awaitClosed() {
      return assertThat(closing).as(kind.name()).succeedsWithin(PATIENCE).actual();
    }
  }
}
