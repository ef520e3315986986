package dev.rondo.etcd.integration.jetcd.faults.program;

/** The steps of a round, in their order. */
public enum RoundStep {
  /** What happens here is in the backup. */
  OPEN,
  /** What happens here is undone by a restore. */
  BEFORE,
  /** The fault holds. The only step that does not wait for its calls. */
  DURING,
  /** The cluster is healthy again. */
  AFTER,
  /** The actors note whether all is as it should be. */
  CHECK
}
