package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.channel.EndpointSource;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Settings for keeping a connection's endpoints in sync with the cluster's member list. Pass them
 * to {@link ConnectionBuilder#followMembers}, for example as {@code
 * followMembers(MemberSync.DEFAULT)}. Immutable.
 *
 * <p>The client reads the member list when the connection is built, and then at the configured
 * interval. While an endpoint is disconnected, it reads the list every 5 s, or at the configured
 * interval if that is shorter. The client uses the advertised client URLs of all voting members
 * that have started, provided that the URLs have the connection's scheme. If there are no such
 * URLs, or if the list cannot be read, the endpoints do not change. The client rejects a member
 * list that comes from another cluster. It skips an invalid URL, and logs a warning.
 *
 * <p>While no endpoint from the member list is connected, the client also uses the endpoints that
 * the connection was built with. It removes them once an endpoint from the member list is
 * connected, so that a member with two addresses does not get a double share of the calls.
 *
 * <p>The client ignores advertised URLs that refer to the local machine (loopback or wildcard
 * addresses), unless the connection was built with local endpoints. The reason is that etcd
 * advertises {@code http://localhost:2379} by default, and a different cluster may be listening at
 * that address on the client's machine.
 */
public final class MemberSync {
  /** Reads the member list once a minute, and uses the URLs as they are advertised. */
  public static final MemberSync DEFAULT = new Builder().build();

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofDays(1);

  private final Duration interval;
  private final Function<String, Optional<String>> mapping;

  private MemberSync(Builder builder) {
    this.interval = builder.interval;
    this.mapping = builder.mapping;
  }

  /** Returns a builder that starts with the settings of {@link #DEFAULT}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the settings for {@link dev.rondo.etcd.balancer.channel.Discovery}. */
  EndpointSource.Members source() {
    return new EndpointSource.Members(interval, mapping);
  }

  @Override
  public String toString() {
    return "MemberSync[interval=" + DurationText.of(interval) + "]";
  }

  /** Builds a {@link MemberSync}. Not thread-safe. */
  public static final class Builder {
    private Duration interval = Duration.ofMinutes(1);
    private Function<String, Optional<String>> mapping = Optional::of;

    private Builder() {}

    /**
     * Sets the time between two reads of the member list.
     *
     * @param interval from one second to one day; one minute by default
     */
    public Builder interval(Duration interval) {
      requireNonNull(interval, "interval");
      if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
        throw new IllegalArgumentException(
            "interval must be between "
                + DurationText.of(MIN_INTERVAL)
                + " and "
                + DurationText.of(MAX_INTERVAL)
                + ", but was "
                + DurationText.of(interval));
      }
      this.interval = interval;
      return this;
    }

    /**
     * Sets a function that translates the advertised URLs. Use it if the client reaches the members
     * at other addresses, for example through NAT.
     *
     * @param mapping takes an advertised URL, and returns the URL to use, or empty to ignore that
     *     URL. It is called on the connection's executor or its own threads, and must not block. If
     *     it throws, the client logs a warning and ignores that URL.
     */
    public Builder mapping(Function<String, Optional<String>> mapping) {
      this.mapping = requireNonNull(mapping, "mapping");
      return this;
    }

    /** Returns the settings. */
    public MemberSync build() {
      return new MemberSync(this);
    }

    @Override
    public String toString() {
      return "MemberSync.Builder[interval=" + DurationText.of(interval) + "]";
    }
  }
}
