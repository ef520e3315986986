package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options for {@code KV.delete}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class DeleteOption {
  /** The default options. */
  public static final DeleteOption DEFAULT = new Builder().build();

  private final ByteSequence end;
  private final boolean prefix;
  private final boolean previous;
  private final boolean idempotent;

  private DeleteOption(Builder chosen) {
    end = chosen.end;
    prefix = chosen.prefix;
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

  /** Returns whether the response includes the deleted keys and values. */
  public boolean isPrevKV() {
    return previous;
  }

  /** Returns whether a failed write is retried even if it may already have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** A builder for these options. Not thread-safe. */
  public static final class Builder {
    private ByteSequence end;
    private boolean prefix;
    private boolean previous;
    private boolean idempotent;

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

    /** Sets whether the response includes the deleted keys and values. */
    public Builder withPrevKV(boolean previous) {
      this.previous = previous;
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
    public DeleteOption build() {
      return new DeleteOption(this);
    }
  }
}
