package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.companion.consensus.Consensus;

/**
 * The limits of a client's request.
 *
 * @param bytes the maximum size of a write
 * @param txnOps the maximum number of conditions, and of operations in a branch, of a transaction
 */
public record RequestLimits(int bytes, int txnOps) {
  /** etcd's defaults: 1.5 MiB and 128 operations. */
  public static final RequestLimits DEFAULT = new RequestLimits(1536 * 1024, 128);

  /** The greatest value of {@code bytes}. Such a request still fits into an entry of the log. */
  public static final int MAX_BYTES = Consensus.MAX_ENTRY_BYTES - 1024 * 1024;

  /** How many transactions may be nested in each other, however many operations are allowed. */
  public static final int MAX_TXN_DEPTH = 200;

  /**
   * How deep the messages of a request may be nested. A nested transaction takes two levels, and
   * its innermost operation two more.
   */
  public static final int MAX_MESSAGE_DEPTH = 2 * MAX_TXN_DEPTH + 2;

  private static final int OVERHEAD_BYTES = 512 * 1024;

  /** Returns the maximum size of a gRPC message, which is somewhat larger, as in etcd. */
  public int messageBytes() {
    return bytes + OVERHEAD_BYTES;
  }
}
