package io.etcd.jetcd.options;

/** The options of {@code Lease.timeToLive}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public class LeaseOption {
  /** No option is set. */
  public static final LeaseOption DEFAULT = new Builder().build();

  private final boolean keys;

  private LeaseOption(Builder chosen) {
    keys = chosen.keys;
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

  /** Returns whether the response has the keys of the lease. */
  public boolean isAttachedKeys() {
    return keys;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private boolean keys;

    private Builder() {}

    /** Turns on {@link LeaseOption#isAttachedKeys}. */
    public Builder withAttachedKeys() {
      keys = true;
      return this;
    }

    /** Returns the options. */
    public LeaseOption build() {
      return new LeaseOption(this);
    }
  }
}
