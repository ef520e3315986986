package io.etcd.jetcd.options;

import io.etcd.jetcd.ByteSequence;
import java.util.Optional;

/** The options for {@code Watch.watch}. Immutable. */
@SuppressWarnings("InlineMeSuggester")
public final class WatchOption {
  /** The default options. */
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

  /**
   * Returns the revision at which the watch starts, where 0 means that it reports only future
   * changes.
   */
  public long getRevision() {
    return startRevision;
  }

  /** Returns whether each event includes the key's previous value. */
  public boolean isPrevKV() {
    return previous;
  }

  /** Returns whether an idle watch periodically reports the current revision. */
  public boolean isProgressNotify() {
    return progress;
  }

  /** Returns whether the listener first receives a notification that the watch has been created. */
  public boolean isCreatedNotify() {
    return creation;
  }

  /** Returns whether put events are filtered out. */
  public boolean isNoPut() {
    return noPuts;
  }

  /** Returns whether delete events are filtered out. */
  public boolean isNoDelete() {
    return noDeletes;
  }

  /**
   * Returns the value that was passed to {@link Builder#withRequireLeader}, which has no effect.
   */
  public boolean withRequireLeader() {
    return requiresLeader;
  }

  /** A builder for these options. Not thread-safe. */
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

    /**
     * Sets the revision at which the watch starts, where 0 means that it reports only future
     * changes.
     */
    public Builder withRevision(long startRevision) {
      this.startRevision = startRevision;
      return this;
    }

    /** Sets whether each event includes the key's previous value. */
    public Builder withPrevKV(boolean previous) {
      this.previous = previous;
      return this;
    }

    /** Sets whether an idle watch periodically reports the current revision. */
    public Builder withProgressNotify(boolean progress) {
      this.progress = progress;
      return this;
    }

    /** Sets whether the listener first receives a notification that the watch has been created. */
    public Builder withCreateNotify(boolean creation) {
      this.creation = creation;
      return this;
    }

    /** Sets whether put events are filtered out. */
    public Builder withNoPut(boolean noPuts) {
      this.noPuts = noPuts;
      return this;
    }

    /** Sets whether delete events are filtered out. */
    public Builder withNoDelete(boolean noDeletes) {
      this.noDeletes = noDeletes;
      return this;
    }

    /**
     * Has no effect, except that the client logs a warning. If a watch's member has no leader, the
     * watch always fails over and resumes, instead of calling {@code onError}.
     */
    public Builder withRequireLeader(boolean requiresLeader) {
      this.requiresLeader = requiresLeader;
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
    public WatchOption build() {
      return new WatchOption(this);
    }
  }
}
