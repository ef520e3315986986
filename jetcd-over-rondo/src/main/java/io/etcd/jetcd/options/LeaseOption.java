package io.etcd.jetcd.options;

/** The options for {@code Lease.timeToLive}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public class LeaseOption {
  /** The default options. */
  public static final LeaseOption DEFAULT = new Builder().build();

  private final boolean keys;

  private LeaseOption(Builder chosen) {
    keys = chosen.keys;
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

  /** Returns whether the response lists the keys that are attached to the lease. */
  public boolean isAttachedKeys() {
    return keys;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private boolean keys;

    private Builder() {}

    /** Makes the response list the keys that are attached to the lease. */
    public Builder withAttachedKeys() {
      keys = true;
      return this;
    }

    /** Builds the options. */
    public LeaseOption build() {
      return new LeaseOption(this);
    }
  }
}
