package dev.rondo.etcd.examples.recipes;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on a real etcd the queue of a producer and a worker that have different permissions. */
@Slow
class WorkQueueRolesTest {
  private final List<Etcd> clients = new ArrayList<>();
  private final List<String> runs = new ArrayList<>();
  private EtcdCluster cluster;
  private Etcd root;
  private Etcd producer;
  private LeaseId lease;

  @BeforeEach
  void start() {
    cluster = EtcdBackend.real().get(0).cluster().members(1).start();
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.auth().addUser("root", "password");
      etcd.auth().grantRole("root", "root");
      etcd.auth().enable();
    }
    root = connect("root");
    producer = newUser("producer", WorkQueue.WAITING, "producers/");
    lease = producer.leases().grant(ofMinutes(5)).id();
  }

  @AfterEach
  void stop() {
    clients.forEach(Etcd::close);
    if (cluster != null) { // there is none if the test is skipped
      cluster.close();
    }
  }

  @Test
  void aJobRunsAlthoughItsLeaseHasAKeyThatTheWorkerMayNotWrite() throws InterruptedException {
    producer.kv().put("producers/1", "", put -> put.lease(lease));
    producer.kv().put(WorkQueue.WAITING + "leased", "", put -> put.lease(lease));
    producer.kv().put(WorkQueue.WAITING + "plain", "");
    var worker = new WorkQueue(newUser("worker", "jobs/"), "a", (id, job) -> runs.add(id));

    worker.doNextJob();
    worker.doNextJob();

    assertThat(runs).containsExactly("leased", "plain");
  }

  @Test
  void theProducerCanUseAndRenewItsLeaseWhileAWorkerHasItsJob() throws InterruptedException {
    producer.kv().put(WorkQueue.WAITING + "1", "", put -> put.lease(lease));
    List<Bytes> leased = new ArrayList<>();
    WorkQueue.Handler handler =
        (id, job) -> {
          leased.addAll(root.leases().timeToLiveWithKeys(lease).orElseThrow().keys());
          producer.leases().keepAliveOnce(lease);
          producer.kv().put(WorkQueue.WAITING + "2", "", put -> put.lease(lease));
        };

    boolean isDone = new WorkQueue(newUser("worker", "jobs/"), "a", handler).doNextJob();

    assertThat(isDone).isTrue();
    assertThat(leased).map(Bytes::utf8).containsExactly(WorkQueue.WAITING + "1");
  }

  @Test
  void manyJobsThatAreDeniedToTheWorkerDoNotStopTheNextJob() throws InterruptedException {
    for (int i = 0; i < 101; i++) {
      producer.kv().put(WorkQueue.WAITING + "denied-" + i, "");
    }
    producer.kv().put(WorkQueue.WAITING + "own", "");
    Etcd limited =
        newUser("worker", WorkQueue.WAITING, WorkQueue.ATTEMPTS, WorkQueue.CLAIMS + "own/");

    new WorkQueue(limited, "a", (id, job) -> runs.add(id)).doNextJob();

    assertThat(runs).containsExactly("own");
  }

  private Etcd newUser(String name, String... prefixes) {
    root.auth().addRole(name);
    for (String prefix : prefixes) {
      root.auth().grantPermission(name, Permission.readWrite(KeyRange.prefix(prefix)));
    }
    root.auth().addUser(name, "password");
    root.auth().grantRole(name, name);
    return connect(name);
  }

  private Etcd connect(String user) {
    Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).user(user, "password").build();
    clients.add(etcd);
    return etcd;
  }
}
