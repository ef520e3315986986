package io.etcd.jetcd.options;

/** The options of {@code KV.compact}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class CompactOption {
  /** No option is set. */
  public static final CompactOption DEFAULT = new Builder().build();

  private final boolean physical;

  private CompactOption(Builder chosen) {
    physical = chosen.physical;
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

  /** Returns whether the call waits until the old revisions are removed from the database. */
  public boolean isPhysical() {
    return physical;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private boolean physical;

    private Builder() {}

    /** Sets {@link CompactOption#isPhysical}. */
    public Builder withCompactPhysical(boolean physical) {
      this.physical = physical;
      return this;
    }

    /** Returns the options. */
    public CompactOption build() {
      return new CompactOption(this);
    }
  }
}
