package io.etcd.jetcd.options;

/** The options for {@code KV.put}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class PutOption {
  /** The default options. */
  public static final PutOption DEFAULT = new Builder().build();

  private final long lease;
  private final boolean previous;
  private final boolean idempotent;

  private PutOption(Builder chosen) {
    lease = chosen.lease;
    previous = chosen.previous;
    idempotent = chosen.idempotent;
  }

  /** Returns a builder that starts with the default options. */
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

  /** Returns the ID of the lease to attach the key to, where 0 means no lease. */
  public long getLeaseId() {
    return lease;
  }

  /** Returns whether the response includes the key's previous value. */
  public boolean getPrevKV() {
    return previous;
  }

  /** Returns whether a failed write is retried even if it may already have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private long lease;
    private boolean previous;
    private boolean idempotent;

    private Builder() {}

    /** Sets the ID of the lease to attach the key to, where 0 means no lease. */
    public Builder withLeaseId(long lease) {
      this.lease = lease;
      return this;
    }

    /** Makes the response include the key's previous value. */
    public Builder withPrevKV() {
      previous = true;
      return this;
    }

    /**
     * Allows the client to retry a failed write even if it may already have been applied. etcd may
     * then apply the write twice.
     */
    public Builder withAutoRetry() {
      idempotent = true;
      return this;
    }

    /** Builds the options. */
    public PutOption build() {
      return new PutOption(this);
    }
  }
}
