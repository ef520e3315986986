package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.load.DataSet;
import dev.rondo.etcd.benchmarks.load.DataSet.KeyShape;
import dev.rondo.etcd.benchmarks.load.Job;
import dev.rondo.etcd.benchmarks.load.Job.Api;
import dev.rondo.etcd.benchmarks.load.Job.Feature;
import dev.rondo.etcd.benchmarks.load.Job.Pace;
import java.util.List;
import java.util.stream.Stream;

/** The tables of {@link ReadsBenchmark}, with their jobs. */
enum ReadsTable {
  SPEED("Calls per second, divided by those of the faster peer in the same round"),
  LATENCY("The 99th percentile of the time of a get, at up to 400 gets per second"),
  FEATURES("Calls per second through each API, divided by those of the fastest peer and API"),
  MEMORY("One read of all keys from members that have just been restarted");

  final String caption;

  ReadsTable(String caption) {
    this.caption = caption;
  }

  /** Returns the first cells of a row. */
  static List<String> labels(Job job) {
    String pace = job.pace() == Pace.FLAT_OUT ? "" : ", " + OptionValues.word(job.pace());
    return List.of(
        OptionValues.word(job.feature()), job.data().description(), job.callers() + pace);
  }

  /**
   * Returns the rows.
   *
   * @param keys the size of the large range
   */
  List<Job> jobs(KeyShape shape, int keys) {
    Jobs jobs = new Jobs(shape);
    return switch (this) {
      case SPEED ->
          List.of(
              jobs.of(Feature.GET, 512, 300, 1).through(Api.ASYNC),
              jobs.of(Feature.GET, 512, 300, 8).through(Api.ASYNC),
              jobs.of(Feature.GET, 512, 300, 64).through(Api.ASYNC),
              jobs.of(Feature.GET, 512, 300, 512).through(Api.ASYNC),
              jobs.of(Feature.GET, 512, 300, 200),
              jobs.of(Feature.SCAN, keys, 100, 1),
              jobs.of(Feature.PAGED_SCAN, keys, 100, 1),
              jobs.of(Feature.TRANSACT, 1, 300, 16));
      case LATENCY ->
          Stream.of(Pace.RANDOM, Pace.BURSTS)
              .flatMap(pace -> Stream.of(2, 8, 64).map(callers -> jobs.paced(callers, pace)))
              .toList();
      case FEATURES ->
          List.of(
              jobs.of(Feature.GET, 1, 100, 1),
              jobs.of(Feature.GET, 16, 100_000, 16),
              jobs.of(Feature.PUT, 1, 100, 1),
              jobs.of(Feature.PUT, 16, 100_000, 16),
              jobs.of(Feature.DELETE, 1, 100, 1),
              jobs.of(Feature.DELETE, 1, 100, 64),
              jobs.of(Feature.TRANSACT, 1, 100, 1),
              jobs.of(Feature.TRANSACT, 16, 100_000, 16),
              jobs.of(Feature.GRANT, 1, 100, 1),
              jobs.of(Feature.GRANT, 1, 100, 64),
              jobs.of(Feature.TXN, 1, 100, 1),
              jobs.of(Feature.TXN, 100, 2_000, 1),
              jobs.of(Feature.WATCH, 1, 100, 1),
              jobs.of(Feature.WATCH, 100, 2_000, 1),
              jobs.of(Feature.GET_ALL, 10, 100, 1),
              jobs.of(Feature.GET_ALL, 5_000, 1_000, 1),
              jobs.of(Feature.PUT_ALL, 10, 100, 1),
              jobs.of(Feature.PUT_ALL, 5_000, 1_000, 1),
              jobs.of(Feature.RANGE, 10, 100, 1),
              jobs.of(Feature.RANGE, 5_000, 1_000, 1),
              jobs.of(Feature.SCAN, 10, 100, 1),
              jobs.of(Feature.SCAN, 5_000, 1_000, 1),
              jobs.of(Feature.CHILDREN, 10, 100, 1),
              jobs.of(Feature.CHILDREN, 5_000, 1_000, 1),
              jobs.of(Feature.CACHE, 10, 100, 1),
              jobs.of(Feature.CACHE, 5_000, 1_000, 1));
      case MEMORY ->
          Stream.of(Feature.SCAN, Feature.PAGED_SCAN, Feature.CHILDREN, Feature.CACHE)
              .map(feature -> jobs.of(feature, keys, 100, 1))
              .toList();
    };
  }

  private record Jobs(KeyShape shape) {
    Job of(Feature feature, int keys, int valueBytes, int callers) {
      DataSet data = new DataSet(shape, keys, valueBytes);
      return new Job(feature, data, callers, Pace.FLAT_OUT, Api.BLOCKING);
    }

    Job paced(int callers, Pace pace) {
      return new Job(Feature.GET, new DataSet(shape, 512, 300), callers, pace, Api.BLOCKING);
    }
  }
}
