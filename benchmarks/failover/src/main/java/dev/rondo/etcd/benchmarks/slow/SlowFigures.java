package dev.rondo.etcd.benchmarks.slow;

/**
 * What a slow follower cost one client in one round. Times are in milliseconds.
 *
 * @param healthyPerSecond the reads per second before and after the fault
 * @param share the reads per second during the fault, relative to the healthy ones
 * @param healthyP99 the 99th percentile before and after the fault
 * @param slowP99 the 99th percentile during the fault
 * @param atSlowMember the share of the reads during the fault that the slow follower answered
 * @param failed the number of failed reads
 */
record SlowFigures(
    double healthyPerSecond,
    double share,
    double healthyP99,
    double slowP99,
    double atSlowMember,
    long failed) {
  static SlowFigures of(Reads healthy, Reads slow, long slowMember) {
    return new SlowFigures(
        healthy.perSecond(),
        slow.perSecond() / healthy.perSecond(),
        healthy.percentile(99),
        slow.percentile(99),
        slow.shareOf(slowMember),
        healthy.failed() + slow.failed());
  }
}
