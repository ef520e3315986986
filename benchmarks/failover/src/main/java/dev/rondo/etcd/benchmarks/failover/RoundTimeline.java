package dev.rondo.etcd.benchmarks.failover;

/**
 * When things happened in a round. Times are values of {@link System#nanoTime}.
 *
 * @param healthy the time in which all clients worked before the first fault
 * @param faulty from the first fault until the last one was ended
 * @param member the id of the member that had the last fault, or 0
 * @param servingAgain when that member served new clients again
 * @param end after this, no call counts that was not due yet
 */
record RoundTimeline(TimeSpan healthy, TimeSpan faulty, long member, long servingAgain, long end) {}
