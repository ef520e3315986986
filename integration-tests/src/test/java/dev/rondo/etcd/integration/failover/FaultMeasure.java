package dev.rondo.etcd.integration.failover;

/** The times for which a {@link FaultRow} can have a goal. */
enum FaultMeasure {
  ELECTION,
  /** From the fault or the election to the first read that succeeds. */
  READS_BACK,
  /** The longest time in which no read succeeds, from the fault or the election to the end. */
  GAP_OF_ALL_READERS,
  /** The same for the reader that is worst off. */
  GAP_OF_A_READER,
  LONGEST_CALL,
  LONGEST_WRITE,
  WRITE_BEYOND_ELECTION,
  LONGEST_UNKNOWN_WRITE,
  /** From the fault or the election to the start of the last write of unknown outcome. */
  LAST_UNKNOWN_WRITE,
  /** From when the member is ready again to its first response. */
  USED_AGAIN
}
