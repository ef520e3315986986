package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.discovery.EndpointSource;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Controls how a connection follows the member list of its cluster.
 *
 * <p>The list is read when the connection is built, then after each interval, and every 5 seconds
 * while an endpoint is disconnected (after each interval if that is shorter). The connection uses
 * all client URLs that started voting members advertise with the scheme of the connection. If there
 * are none, or if the list cannot be read, the endpoints do not change. The member list of another
 * cluster is refused.
 *
 * <p>The endpoints that the connection was built with are used as well while no endpoint of the
 * member list is connected. They are removed once one is, so that no member gets two shares of the
 * calls under two names.
 *
 * <p>Advertised URLs that refer to the local machine (loopback or wildcard addresses) are ignored,
 * unless the connection was built with such endpoints. etcd advertises {@code
 * http://localhost:2379} by default, and another cluster may listen there.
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

  /** Returns a builder that starts with {@link #DEFAULT}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the settings for {@link dev.rondo.etcd.balancer.discovery.Discovery}. */
  EndpointSource.Members source() {
    return new EndpointSource.Members(interval, mapping);
  }

  @Override
  public String toString() {
    return "MemberSync[interval=" + DurationText.of(interval) + "]";
  }

  /** Builds a {@link MemberSync}. Not safe for use by many threads. */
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
     * Replaces the advertised URLs, for clients that reach the members at other addresses, for
     * example through NAT.
     *
     * @param mapping takes an advertised URL, and returns the URL to use, or empty to ignore the
     *     endpoint; is called on the connection's executor, and must not block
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
