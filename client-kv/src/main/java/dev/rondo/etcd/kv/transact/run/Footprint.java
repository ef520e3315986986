package dev.rondo.etcd.kv.transact.run;

/**
 * The keys that one run of a transaction has read and written. The keys include the namespace
 * prefix, so that transactions from different namespaces can be compared.
 */
record Footprint(KeyRangeSet reads, KeyRangeSet writes) {
  /**
   * Returns whether either run writes a key that the other has read, so that committing the writer
   * first would make the reader's commit fail.
   */
  boolean conflictsWith(Footprint other) {
    return writes.overlaps(other.reads) || other.writes.overlaps(reads);
  }
}
