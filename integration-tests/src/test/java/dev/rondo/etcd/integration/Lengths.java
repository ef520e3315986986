package dev.rondo.etcd.integration;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Defines how long faults last: briefly by default, in full with {@code mvn verify -Plong}. */
public final class Lengths {
  private static final boolean IS_LONG = Boolean.getBoolean("rondo.long");

  private Lengths() {}

  public static Duration of(Duration brief, Duration full) {
    return IS_LONG ? full : brief;
  }

  public static int of(int brief, int full) {
    return IS_LONG ? full : brief;
  }

  /** Returns whether this is a full run. */
  public static boolean areFull() {
    return IS_LONG;
  }

  /** Returns the seeds of randomised tests. */
  public static long[] seeds() {
    return LongStream.rangeClosed(1, of(2, 5)).toArray();
  }

  /**
   * Returns the back ends for tests with long faults: the companion and the first etcd, or all back
   * ends in a full run.
   */
  public static List<EtcdBackend> backends() {
    return some(EtcdBackend.all());
  }

  /** Returns the {@link #backends} whose members can be isolated from each other. */
  public static List<EtcdBackend> partitionable() {
    return some(EtcdBackend.partitionable());
  }

  /**
   * As {@link #partitionable}, but in a brief run only an etcd: for tests of members that are
   * processes, and of the client alone.
   */
  public static List<EtcdBackend> processes() {
    return IS_LONG ? EtcdBackend.partitionable() : etcds();
  }

  /** As {@link #processes}, but never the companion: for tests of etcd's flags, tools or quirks. */
  public static List<EtcdBackend> etcds() {
    return Guarded.processes().stream().limit(IS_LONG ? Long.MAX_VALUE : 1).toList();
  }

  private static List<EtcdBackend> some(List<EtcdBackend> all) {
    Optional<EtcdBackend> first = all.stream().filter(EtcdBackend::isReal).findFirst();
    return all.stream()
        .filter(backend -> IS_LONG || !backend.isReal() || backend.equals(first.orElseThrow()))
        .toList();
  }
}
