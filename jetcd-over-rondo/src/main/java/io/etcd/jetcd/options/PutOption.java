package io.etcd.jetcd.options;

/** The options of {@code KV.put}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class PutOption {
  /** No option is set. */
  public static final PutOption DEFAULT = new Builder().build();

  private final long lease;
  private final boolean previous;
  private final boolean idempotent;

  private PutOption(Builder chosen) {
    lease = chosen.lease;
    previous = chosen.previous;
    idempotent = chosen.idempotent;
  }

  /** Returns a builder on which no option is set. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns a builder.
   *
   * @deprecated the old name of {@link #builder}
   */
  @Deprecated
  public static Builder newBuilder() {
    return builder();
  }

  /** Returns the lease with which the key is deleted; 0 for none. */
  public long getLeaseId() {
    return lease;
  }

  /** Returns whether the response has the old value. */
  public boolean getPrevKV() {
    return previous;
  }

  /** Returns whether the write is retried even if it may have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private long lease;
    private boolean previous;
    private boolean idempotent;

    private Builder() {}

    /** Sets {@link PutOption#getLeaseId}. */
    public Builder withLeaseId(long lease) {
      this.lease = lease;
      return this;
    }

    /** Turns on {@link PutOption#getPrevKV}. */
    public Builder withPrevKV() {
      previous = true;
      return this;
    }

    /** Turns on {@link PutOption#isAutoRetry}. */
    public Builder withAutoRetry() {
      idempotent = true;
      return this;
    }

    /** Returns the options. */
    public PutOption build() {
      return new PutOption(this);
    }
  }
}
