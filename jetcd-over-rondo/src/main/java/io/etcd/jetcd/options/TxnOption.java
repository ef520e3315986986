package io.etcd.jetcd.options;

/** The options of {@code KV.txn}. Immutable. */
public final class TxnOption {
  /** No option is set. */
  public static final TxnOption DEFAULT = new Builder().build();

  private final boolean idempotent;

  private TxnOption(Builder chosen) {
    idempotent = chosen.idempotent;
  }

  /** Returns a builder on which no option is set. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns whether the write is retried even if it may have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private boolean idempotent;

    private Builder() {}

    /** Turns on {@link TxnOption#isAutoRetry}. */
    public Builder withAutoRetry() {
      idempotent = true;
      return this;
    }

    /** Returns the options. */
    public TxnOption build() {
      return new TxnOption(this);
    }
  }
}
