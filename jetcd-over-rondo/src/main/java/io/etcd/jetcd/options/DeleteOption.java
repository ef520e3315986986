package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options of {@code KV.delete}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class DeleteOption {
  /** No option is set. */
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

  /** Returns whether the response has the deleted keys and values. */
  public boolean isPrevKV() {
    return previous;
  }

  /** Returns whether the write is retried even if it may have been applied. */
  public boolean isAutoRetry() {
    return idempotent;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private ByteSequence end;
    private boolean prefix;
    private boolean previous;
    private boolean idempotent;

    private Builder() {}

    /** Sets {@link DeleteOption#getEndKey}. */
    public Builder withRange(ByteSequence end) {
      this.end = end;
      return this;
    }

    /** Sets {@link DeleteOption#isPrefix}. */
    public Builder isPrefix(boolean prefix) {
      this.prefix = prefix;
      return this;
    }

    /** Sets {@link DeleteOption#isPrevKV}. */
    public Builder withPrevKV(boolean previous) {
      this.previous = previous;
      return this;
    }

    /** Turns on {@link DeleteOption#isAutoRetry}. */
    public Builder withAutoRetry() {
      idempotent = true;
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
    public DeleteOption build() {
      return new DeleteOption(this);
    }
  }
}
