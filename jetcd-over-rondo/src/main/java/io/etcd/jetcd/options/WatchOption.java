package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options of {@code Watch.watch}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class WatchOption {
  /** No option is set. */
  public static final WatchOption DEFAULT = new Builder().build();

  private final ByteSequence end;
  private final boolean prefix;
  private final long startRevision;
  private final boolean previous;
  private final boolean progress;
  private final boolean creation;
  private final boolean noPuts;
  private final boolean noDeletes;
  private final boolean requiresLeader;

  private WatchOption(Builder chosen) {
    end = chosen.end;
    prefix = chosen.prefix;
    startRevision = chosen.startRevision;
    previous = chosen.previous;
    progress = chosen.progress;
    creation = chosen.creation;
    noPuts = chosen.noPuts;
    noDeletes = chosen.noDeletes;
    requiresLeader = chosen.requiresLeader;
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

  /** Returns the first revision to deliver; 0 for changes from now on. */
  public long getRevision() {
    return startRevision;
  }

  /** Returns whether events have the old value. */
  public boolean isPrevKV() {
    return previous;
  }

  /** Returns whether a quiet watch reports the current revision from time to time. */
  public boolean isProgressNotify() {
    return progress;
  }

  /** Returns whether the first response says that the watch has begun. */
  public boolean isCreatedNotify() {
    return creation;
  }

  /** Returns whether puts are left out. */
  public boolean isNoPut() {
    return noPuts;
  }

  /** Returns whether deletions are left out. */
  public boolean isNoDelete() {
    return noDeletes;
  }

  /**
   * Returns whether a leader was required. Every watch leaves a member that has none, and does not
   * end for that.
   */
  public boolean withRequireLeader() {
    return requiresLeader;
  }

  /** Builds options. Not safe for use by many threads. */
  public static final class Builder {
    private ByteSequence end;
    private boolean prefix;
    private long startRevision;
    private boolean previous;
    private boolean progress;
    private boolean creation;
    private boolean noPuts;
    private boolean noDeletes;
    private boolean requiresLeader;

    private Builder() {}

    /** Sets {@link WatchOption#getEndKey}. */
    public Builder withRange(ByteSequence end) {
      this.end = end;
      return this;
    }

    /** Sets {@link WatchOption#isPrefix}. */
    public Builder isPrefix(boolean prefix) {
      this.prefix = prefix;
      return this;
    }

    /** Sets {@link WatchOption#getRevision}. */
    public Builder withRevision(long startRevision) {
      this.startRevision = startRevision;
      return this;
    }

    /** Sets {@link WatchOption#isPrevKV}. */
    public Builder withPrevKV(boolean previous) {
      this.previous = previous;
      return this;
    }

    /** Sets {@link WatchOption#isProgressNotify}. */
    public Builder withProgressNotify(boolean progress) {
      this.progress = progress;
      return this;
    }

    /** Sets {@link WatchOption#isCreatedNotify}. */
    public Builder withCreateNotify(boolean creation) {
      this.creation = creation;
      return this;
    }

    /** Sets {@link WatchOption#isNoPut}. */
    public Builder withNoPut(boolean noPuts) {
      this.noPuts = noPuts;
      return this;
    }

    /** Sets {@link WatchOption#isNoDelete}. */
    public Builder withNoDelete(boolean noDeletes) {
      this.noDeletes = noDeletes;
      return this;
    }

    /** Sets {@link WatchOption#withRequireLeader}. */
    public Builder withRequireLeader(boolean requiresLeader) {
      this.requiresLeader = requiresLeader;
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
    public WatchOption build() {
      return new WatchOption(this);
    }
  }
}
