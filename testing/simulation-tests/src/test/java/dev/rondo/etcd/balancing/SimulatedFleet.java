package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMinutes;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Clients that start at once, each with a login, a cache, a registration and a read every 5 s. */
final class SimulatedFleet implements AutoCloseable {
  private static final LoginSetup LOGINS =
      new LoginSetup(ofMinutes(5), /* isJwt= */ false, /* isStrict= */ true);
  private static final String MARKER = "config/marker";
  private static final Duration STEP = Duration.ofMillis(100);
  private static final int STEPS_PER_READ = 50;

  private final SimulatedCluster cluster =
      new SimulatedCluster(new EventLoop(1), ClusterSetup.of("3.7.4").withLogins(LOGINS));
  private final List<Connection> connections = new ArrayList<>();
  private final List<AsyncKvClient> clients = new ArrayList<>();
  private final List<CompletableFuture<KeyCache>> caches = new ArrayList<>();
  private final List<CompletableFuture<?>> reads = new ArrayList<>();
  private final KvClient operator = KvClient.over(connect());
  private int steps;
  private int requests;
  private int statusRequests;

  SimulatedFleet(int size) {
    cluster.members().forEach(member -> member.load().onRequest(this::count));
    for (int i = 0; i < size; i++) {
      Connection connection = connect();
      AsyncKvClient kv = KvClient.over(connection).async();
      clients.add(kv);
      caches.add(kv.cache(KeyRange.prefix("config/")));
      CoordinationClient.over(connection)
          .registry("services/", Codec.utf8())
          .register("orders", "orders-" + i, "address");
    }
  }

  private void count(MessageLite request) {
    requests++;
    statusRequests += request instanceof StatusRequest ? 1 : 0;
  }

  /** Returns how many status requests have arrived per client since the start. */
  double statusRequests() {
    return (double) statusRequests / clients.size();
  }

  private Connection connect() {
    Connection connection = cluster.newProcess().connect(Connection.builder().user("shop", "shop"));
    connections.add(connection);
    return connection;
  }

  SimulatedCluster cluster() {
    return cluster;
  }

  /** Lets the clients work, and returns how many unary requests have arrived per client. */
  double workFor(Duration time) {
    int before = requests;
    for (long left = time.dividedBy(STEP); left > 0; left--) {
      for (int i = steps++ % STEPS_PER_READ; i < clients.size(); i += STEPS_PER_READ) {
        reads.add(clients.get(i).get(MARKER));
      }
      cluster.advance(STEP);
    }
    return (double) (requests - before) / clients.size();
  }

  /** Changes a cached key, and returns how many caches have the change 100 ms later. */
  long currentCaches() {
    Revision change = operator.put(MARKER, "changed").header().revision();
    cluster.advance(STEP);
    return caches.stream().filter(cache -> cluster.await(cache).revision().equals(change)).count();
  }

  /** Returns the registrations in etcd. One that was lost and restored has other revisions. */
  List<KeyValue> registrations() {
    return operator.get(KeyRange.prefix("services/")).kvs();
  }

  /** Returns how many reads have failed, or still wait. */
  long unansweredReads() {
    return reads.stream().filter(read -> !read.isDone() || read.isCompletedExceptionally()).count();
  }

  @Override
  public void close() {
    connections.forEach(Connection::close);
  }
}
