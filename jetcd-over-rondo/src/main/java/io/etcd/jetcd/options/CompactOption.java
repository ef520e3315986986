package io.etcd.jetcd.options;

/** The options for {@code KV.compact}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class CompactOption {
  /** The default options. */
  public static final CompactOption DEFAULT = new Builder().build();

  private final boolean physical;

  private CompactOption(Builder chosen) {
    physical = chosen.physical;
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

  /** Returns whether the call waits until the old revisions are removed from the database. */
  public boolean isPhysical() {
    return physical;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private boolean physical;

    private Builder() {}

    /** Sets whether the call waits until the old revisions are removed from the database. */
    public Builder withCompactPhysical(boolean physical) {
      this.physical = physical;
      return this;
    }

    /** Builds the options. */
    public CompactOption build() {
      return new CompactOption(this);
    }
  }
}
