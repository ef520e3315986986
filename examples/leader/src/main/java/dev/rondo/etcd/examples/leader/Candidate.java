package dev.rondo.etcd.examples.leader;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.kv.KvClient;
import java.time.Duration;
import java.util.List;

/** Stands for election, and counts the steps of its work in etcd while it leads. */
public final class Candidate {
  static final String ELECTION = "locks/worker";
  static final String WORK = "steps";

  private Candidate() {}

  /**
   * Runs until it is killed.
   *
   * @param arguments the name of this candidate, and the endpoints separated by commas
   */
  public static void main(String[] arguments) throws InterruptedException {
    List<String> endpoints = List.of(arguments[1].split(",", -1));
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).build()) {
      etcd.coordination()
          .withTtl(Duration.ofSeconds(3)) // how long the others wait for a leader that was killed
          .election(ELECTION)
          .leadRepeatedly(arguments[0], Candidate::work);
    }
  }

  private static void work(Leadership leadership) throws InterruptedException {
    KvClient kv = leadership.kv(); // refuses the writes of a former leader
    long steps = kv.get(WORK).map(found -> found.value(Codec.int64())).orElse(0L);
    while (true) {
      steps++;
      kv.put(WORK, steps, Codec.int64());
      Thread.sleep(100);
    }
  }
}
