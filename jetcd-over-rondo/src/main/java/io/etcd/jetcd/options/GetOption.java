package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options for {@code KV.get}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class GetOption {
  /** The default options. */
  public static final GetOption DEFAULT = new Builder().build();

  /** The order in which the returned keys are sorted. */
  public enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /** The field by which the returned keys are sorted. */
  public enum SortTarget {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE
  }

  private final ByteSequence end;
  private final boolean prefix;
  private final long limit;
  private final long revision;
  private final SortOrder order;
  private final SortTarget target;
  private final boolean serializable;
  private final boolean keysOnly;
  private final boolean countOnly;
  private final long minCreate;
  private final long maxCreate;
  private final long minMod;
  private final long maxMod;

  private GetOption(Builder chosen) {
    end = chosen.end;
    prefix = chosen.prefix;
    limit = chosen.limit;
    revision = chosen.revision;
    order = chosen.order;
    target = chosen.target;
    serializable = chosen.serializable;
    keysOnly = chosen.keysOnly;
    countOnly = chosen.countOnly;
    minCreate = chosen.minCreate;
    maxCreate = chosen.maxCreate;
    minMod = chosen.minMod;
    maxMod = chosen.maxMod;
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

  /**
   * Returns the exclusive end of the key range. The value {@code "\0"} means that the range has no
   * upper bound.
   */
  public Optional<ByteSequence> getEndKey() {
    return Optional.ofNullable(end);
  }

  /**
   * Returns whether the call applies to all keys that begin with the given key. An explicit range
   * end takes precedence over this option.
   */
  public boolean isPrefix() {
    return prefix;
  }

  /** Returns the maximum number of keys to return, where 0 means no limit. */
  public long getLimit() {
    return limit;
  }

  /** Returns the revision at which to read, where 0 means the current revision. */
  public long getRevision() {
    return revision;
  }

  /** Returns the order in which the keys are sorted. */
  public SortOrder getSortOrder() {
    return order;
  }

  /** Returns the field by which the keys are sorted. */
  public SortTarget getSortField() {
    return target;
  }

  /**
   * Returns whether the read is serializable, which means that a member answers from its local,
   * possibly stale data.
   */
  public boolean isSerializable() {
    return serializable;
  }

  /** Returns whether the response contains only keys, without their values. */
  public boolean isKeysOnly() {
    return keysOnly;
  }

  /** Returns whether the response contains only the number of keys. */
  public boolean isCountOnly() {
    return countOnly;
  }

  /** Returns the minimum create revision of the keys to return, where 0 means no minimum. */
  public long getMinCreateRevision() {
    return minCreate;
  }

  /** Returns the maximum create revision of the keys to return, where 0 means no maximum. */
  public long getMaxCreateRevision() {
    return maxCreate;
  }

  /** Returns the minimum mod revision of the keys to return, where 0 means no minimum. */
  public long getMinModRevision() {
    return minMod;
  }

  /** Returns the maximum mod revision of the keys to return, where 0 means no maximum. */
  public long getMaxModRevision() {
    return maxMod;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private ByteSequence end;
    private boolean prefix;
    private long limit;
    private long revision;
    private SortOrder order = SortOrder.NONE;
    private SortTarget target = SortTarget.KEY;
    private boolean serializable;
    private boolean keysOnly;
    private boolean countOnly;
    private long minCreate;
    private long maxCreate;
    private long minMod;
    private long maxMod;

    private Builder() {}

    /**
     * Sets the exclusive end of the key range. The value {@code "\0"} means that the range has no
     * upper bound.
     */
    public Builder withRange(ByteSequence end) {
      this.end = end;
      return this;
    }

    /**
     * Sets whether the call applies to all keys that begin with the given key. An explicit range
     * end takes precedence over this option.
     */
    public Builder isPrefix(boolean prefix) {
      this.prefix = prefix;
      return this;
    }

    /** Sets the maximum number of keys to return, where 0 means no limit. */
    public Builder withLimit(long limit) {
      this.limit = limit;
      return this;
    }

    /** Sets the revision at which to read, where 0 means the current revision. */
    public Builder withRevision(long revision) {
      this.revision = revision;
      return this;
    }

    /** Sets the order in which the keys are sorted. */
    public Builder withSortOrder(SortOrder order) {
      this.order = order;
      return this;
    }

    /** Sets the field by which the keys are sorted. */
    public Builder withSortField(SortTarget target) {
      this.target = target;
      return this;
    }

    /**
     * Sets whether the read is serializable, which means that a member answers from its local,
     * possibly stale data.
     */
    public Builder withSerializable(boolean serializable) {
      this.serializable = serializable;
      return this;
    }

    /** Sets whether the response contains only keys, without their values. */
    public Builder withKeysOnly(boolean keysOnly) {
      this.keysOnly = keysOnly;
      return this;
    }

    /** Sets whether the response contains only the number of keys. */
    public Builder withCountOnly(boolean countOnly) {
      this.countOnly = countOnly;
      return this;
    }

    /** Sets the minimum create revision of the keys to return, where 0 means no minimum. */
    public Builder withMinCreateRevision(long minCreate) {
      this.minCreate = minCreate;
      return this;
    }

    /** Sets the maximum create revision of the keys to return, where 0 means no maximum. */
    public Builder withMaxCreateRevision(long maxCreate) {
      this.maxCreate = maxCreate;
      return this;
    }

    /** Sets the minimum mod revision of the keys to return, where 0 means no minimum. */
    public Builder withMinModRevision(long minMod) {
      this.minMod = minMod;
      return this;
    }

    /** Sets the maximum mod revision of the keys to return, where 0 means no maximum. */
    public Builder withMaxModRevision(long maxMod) {
      this.maxMod = maxMod;
      return this;
    }

    /**
     * Sets the range end to the first key after all keys that begin with {@code start}.
     *
     * @deprecated use {@link #isPrefix}
     */
    @Deprecated
    public Builder withPrefix(ByteSequence start) {
      return withRange(OptionsUtil.prefixEndOf(start));
    }

    /** Builds the options. */
    public GetOption build() {
      return new GetOption(this);
    }
  }
}
