package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.coordination.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Stands for election until it is killed. While it leads, it writes its name and its term. */
public final class CandidateProgram {
  static final String ELECTION = "election";
  static final String WORK = "work";
  static final Duration TTL = ofSeconds(3);

  private CandidateProgram() {}

  /**
   * Runs a candidate.
   *
   * @param args its name, and the endpoints separated by commas
   */
  public static void main(String[] args) {
    try (Etcd etcd = Etcd.builder().endpoints(List.of(args[1].split(",", -1))).build()) {
      etcd.coordination()
          .withTtl(TTL)
          .election(ELECTION)
          .leadRepeatedly(args[0], leadership -> work(args[0], leadership));
    }
  }

  private static void work(String name, Leadership leadership) {
    var kv = leadership.kv().with(call -> call.timeout(ofSeconds(1)));
    while (!Thread.currentThread().isInterrupted()) {
      try {
        kv.put(WORK, leadership.token() + " " + name);
      } catch (EtcdException e) {
        if (e.code() == Code.GUARD_FAILED) {
          throw e;
        }
      }
      LockSupport.parkNanos(ofMillis(20).toNanos());
    }
  }
}
