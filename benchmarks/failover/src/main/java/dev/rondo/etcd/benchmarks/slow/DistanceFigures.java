package dev.rondo.etcd.benchmarks.slow;

import java.util.Collections;
import java.util.List;

/**
 * The times of one client's reads from members at different distances in one round, in
 * milliseconds.
 *
 * @param singleMeans the mean with only one endpoint, from the nearest to the farthest
 * @param mean the mean with all endpoints
 * @param meanRatio that mean, relative to the least mean with one endpoint
 * @param medianRatio the same ratio of the medians
 * @param failed the number of failed reads
 */
record DistanceFigures(
    List<Double> singleMeans, double mean, double meanRatio, double medianRatio, long failed) {
  static DistanceFigures of(Reads all, List<Reads> singles) {
    List<Double> means = singles.stream().map(Reads::mean).toList();
    List<Double> medians = singles.stream().map(single -> single.percentile(50)).toList();
    return new DistanceFigures(
        means,
        all.mean(),
        all.mean() / Collections.min(means),
        all.percentile(50) / Collections.min(medians),
        all.failed() + singles.stream().mapToLong(Reads::failed).sum());
  }
}
