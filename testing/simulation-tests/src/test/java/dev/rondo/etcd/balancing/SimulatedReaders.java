package dev.rondo.etcd.balancing;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Callers on simulated time, each of which begins a read as soon as its last one has ended. */
final class SimulatedReaders {
  /**
   * What has happened in some time.
   *
   * @param times of the reads that have ended, in nanoseconds and in ascending order
   * @param received how many reads each member got, with copies
   * @param probes how many probes the members got
   */
  record Period(List<Long> times, List<Integer> received, int probes) {
    int reads() {
      return times.size();
    }

    Duration percentile(int percent) {
      return Duration.ofNanos(times.get((times.size() - 1) * percent / 100));
    }

    double meanMillis() {
      return times.stream().mapToLong(Long::longValue).average().orElseThrow() / 1e6;
    }

    List<Double> shares() {
      return received.stream().map(count -> (double) count / total()).toList();
    }

    /** Returns the copies and probes for each read. */
    double overhead() {
      return (double) (total() + probes - reads()) / reads();
    }

    private int total() {
      return received.stream().mapToInt(Integer::intValue).sum();
    }
  }

  private final SimulatedCluster cluster;
  private final List<Long> times = new ArrayList<>();
  private boolean isStopped;

  SimulatedReaders(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  SimulatedReaders start(int callers, Supplier<CompletableFuture<?>> read) {
    for (int i = 0; i < callers; i++) {
      repeat(read);
    }
    return this;
  }

  private void repeat(Supplier<CompletableFuture<?>> read) {
    long start = cluster.loop().now();
    var unused =
        read.get()
            .whenComplete(
                (result, failure) -> {
                  if (isStopped) {
                    return;
                  }
                  if (failure != null) {
                    cluster.loop().fail(failure);
                  }
                  times.add(cluster.loop().now() - start);
                  repeat(read);
                });
  }

  /** Lets time pass. */
  Period during(Duration time) {
    times.clear();
    List<SimulatedMember> members = cluster.members();
    List<Integer> before = members.stream().map(member -> member.load().reads()).toList();
    int probesBefore = probes();
    cluster.advance(time);
    List<Integer> received = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      received.add(members.get(i).load().reads() - before.get(i));
    }
    return new Period(times.stream().sorted().toList(), received, probes() - probesBefore);
  }

  private int probes() {
    return cluster.members().stream().mapToInt(member -> member.load().probes()).sum();
  }

  void stop() {
    isStopped = true;
  }
}
