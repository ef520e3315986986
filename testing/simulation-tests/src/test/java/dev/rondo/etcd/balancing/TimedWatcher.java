package dev.rondo.etcd.balancing;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** A client with one watch, which notes how late each change arrives that another client writes. */
final class TimedWatcher {
  static final KeyRange RANGE = KeyRange.prefix("config/");

  final SimulatedProcess process;
  final Connection connection;
  final KvClient kv;
  final Watch watch;
  final List<ConnectionEvent> events = new ArrayList<>();
  final List<Long> revisions = new ArrayList<>();
  private final SimulatedCluster cluster;
  private long moves;
  private Duration latest = Duration.ZERO;

  TimedWatcher(SimulatedCluster cluster, ConnectionBuilder<Connection> builder) {
    this.cluster = cluster;
    this.process = cluster.newProcess();
    this.connection = cluster.connect(process, builder.listener(events::add));
    this.kv = KvClient.over(connection);
    this.watch = kv.watch(RANGE, batch -> batch.events().forEach(this::received));
  }

  /** Returns a client whose watch is at this member. */
  static TimedWatcher at(
      SimulatedMember member,
      SimulatedCluster cluster,
      Supplier<ConnectionBuilder<Connection>> builder) {
    while (true) {
      int before = member.watchedKeys().size();
      TimedWatcher watcher = new TimedWatcher(cluster, builder.get());
      if (member.watchedKeys().size() > before) {
        return watcher;
      }
      watcher.connection.close();
    }
  }

  /** Writes a change whose value is its time, and returns its revision. */
  static long change(SimulatedCluster cluster, KvClient writer) {
    return writer.put("config/key", cluster.now().toString()).header().revision().value();
  }

  private void received(WatchEvent event) {
    if (event instanceof WatchEvent.Reconnected) {
      moves++;
    } else if (event instanceof WatchEvent.Put put) {
      revisions.add(put.revision().value());
      Duration late = cluster.now().minus(Duration.parse(put.kv().value().utf8()));
      latest = Collections.max(List.of(latest, late));
    }
  }

  /** Returns the longest time from the start of a write to its event. */
  Duration longestDelay() {
    return latest;
  }

  long moves() {
    return moves;
  }

  MemberVerdict verdict(SimulatedMember member) {
    return status(member).verdict();
  }

  EndpointStatus status(SimulatedMember member) {
    return connection.endpoints().get(cluster.members().indexOf(member));
  }
}
