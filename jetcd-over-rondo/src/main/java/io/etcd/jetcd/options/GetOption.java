package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options of {@code KV.get}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class GetOption {
  /** No option is set. */
  public static final GetOption DEFAULT = new Builder().build();

  /** The directions of sorting. */
  public enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /** What keys can be sorted by. */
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

  /** Returns the key after the range; {@code "\0"} for all keys from the first on. */
  public Optional<ByteSequence> getEndKey() {
    return Optional.ofNullable(end);
  }

  /** Returns whether the key is a prefix, unless the range has an end. */
  public boolean isPrefix() {
    return prefix;
  }

  /** Returns the greatest number of keys to return; 0 for all. */
  public long getLimit() {
    return limit;
  }

  /** Returns the revision to read at; 0 for the current one. */
  public long getRevision() {
    return revision;
  }

  /** Returns the direction of sorting. */
  public SortOrder getSortOrder() {
    return order;
  }

  /** Returns what is sorted by. */
  public SortTarget getSortField() {
    return target;
  }

  /** Returns whether a member responds alone, possibly with stale data. */
  public boolean isSerializable() {
    return serializable;
  }

  /** Returns whether values are left out. */
  public boolean isKeysOnly() {
    return keysOnly;
  }

  /** Returns whether keys are only counted. */
  public boolean isCountOnly() {
    return countOnly;
  }

  /** Returns the lowest create revision of a returned key; 0 for any. */
  public long getMinCreateRevision() {
    return minCreate;
  }

  /** Returns the highest create revision of a returned key; 0 for any. */
  public long getMaxCreateRevision() {
    return maxCreate;
  }

  /** Returns the lowest mod revision of a returned key; 0 for any. */
  public long getMinModRevision() {
    return minMod;
  }

  /** Returns the highest mod revision of a returned key; 0 for any. */
  public long getMaxModRevision() {
    return maxMod;
  }

  /** Builds options. Not safe for use by many threads. */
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

    /** Sets {@link GetOption#getEndKey}. */
    public Builder withRange(ByteSequence end) {
      this.end = end;
      return this;
    }

    /** Sets {@link GetOption#isPrefix}. */
    public Builder isPrefix(boolean prefix) {
      this.prefix = prefix;
      return this;
    }

    /** Sets {@link GetOption#getLimit}. */
    public Builder withLimit(long limit) {
      this.limit = limit;
      return this;
    }

    /** Sets {@link GetOption#getRevision}. */
    public Builder withRevision(long revision) {
      this.revision = revision;
      return this;
    }

    /** Sets {@link GetOption#getSortOrder}. */
    public Builder withSortOrder(SortOrder order) {
      this.order = order;
      return this;
    }

    /** Sets {@link GetOption#getSortField}. */
    public Builder withSortField(SortTarget target) {
      this.target = target;
      return this;
    }

    /** Sets {@link GetOption#isSerializable}. */
    public Builder withSerializable(boolean serializable) {
      this.serializable = serializable;
      return this;
    }

    /** Sets {@link GetOption#isKeysOnly}. */
    public Builder withKeysOnly(boolean keysOnly) {
      this.keysOnly = keysOnly;
      return this;
    }

    /** Sets {@link GetOption#isCountOnly}. */
    public Builder withCountOnly(boolean countOnly) {
      this.countOnly = countOnly;
      return this;
    }

    /** Sets {@link GetOption#getMinCreateRevision}. */
    public Builder withMinCreateRevision(long minCreate) {
      this.minCreate = minCreate;
      return this;
    }

    /** Sets {@link GetOption#getMaxCreateRevision}. */
    public Builder withMaxCreateRevision(long maxCreate) {
      this.maxCreate = maxCreate;
      return this;
    }

    /** Sets {@link GetOption#getMinModRevision}. */
    public Builder withMinModRevision(long minMod) {
      this.minMod = minMod;
      return this;
    }

    /** Sets {@link GetOption#getMaxModRevision}. */
    public Builder withMaxModRevision(long maxMod) {
      this.maxMod = maxMod;
      return this;
    }

    /**
     * Ends the range after the keys that begin with {@code start}.
     *
     * @deprecated use {@link #isPrefix}
     */
    @Deprecated
    public Builder withPrefix(ByteSequence start) {
      return withRange(OptionsUtil.prefixEndOf(start));
    }

    /** Returns the options. */
    public GetOption build() {
      return new GetOption(this);
    }
  }
}
