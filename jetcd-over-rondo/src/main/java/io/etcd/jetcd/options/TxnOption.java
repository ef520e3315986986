package io.etcd.jetcd.options;

/** The options for {@code KV.txn}. Immutable. */
public final class TxnOption {
  /** The default options. */
  public static final TxnOption DEFAULT = new Builder().build();

  private final boolean idempotent;

  private TxnOption(Builder chosen) {
    idempotent = chosen.idempotent;
  }

  /** Returns a builder that starts with the default options. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns whether a failed write is retried even if it may already have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private boolean idempotent;

    private Builder() {}

    /**
     * Allows the client to retry a failed write even if it may already have been applied. etcd may
     * then apply the write twice.
     */
    public Builder withAutoRetry() {
      idempotent = true;
      return this;
    }

    /** Builds the options. */
    public TxnOption build() {
      return new TxnOption(this);
    }
  }
}
