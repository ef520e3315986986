package dev.rondo.etcd.balancer.grpc;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.Internal;
import io.grpc.ClientInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Settings that add gRPC interceptors to the client and customize its gRPC channel. Create them
 * with {@link #builder()}, and pass them to the client builder's {@code grpc} method. Immutable.
 *
 * <p>Interceptors see each attempt as a separate gRPC call, including retries. Rondo retries by its
 * own rules, whichever interceptors you add. Do not retry in an interceptor as well, because a
 * write could then be applied twice. An interceptor must not block.
 *
 * <p>An interceptor may depend on the caller's thread or on the gRPC method, and a channel
 * customization may add an interceptor. With either of them, the client does not batch concurrent
 * gets by default.
 *
 * <p>Do not change the channel's retries, name resolution, load balancing, credentials or
 * authority. Rondo controls these itself, and changing them breaks the client.
 */
public final class GrpcTuning {
  private final List<ClientInterceptor> interceptors;

  // A list instead of one combined lambda, because creating that lambda would load gRPC's builder
  // class before the client has checked the library versions.
  private final List<Consumer<NettyChannelBuilder>> changes;

  private GrpcTuning(Builder builder) {
    this.interceptors = List.copyOf(builder.interceptors);
    this.changes = List.copyOf(builder.changes);
  }

  /** Returns a new builder, which has no interceptors and no channel customizations. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the interceptors in the order in which they were added. As in gRPC, the last one is
   * called first.
   */
  public List<ClientInterceptor> interceptors() {
    return interceptors;
  }

  /**
   * Returns a function that applies all channel customizations, in the order in which they were
   * added.
   */
  public Consumer<NettyChannelBuilder> channel() {
    return builder -> changes.forEach(change -> change.accept(builder));
  }

  /**
   * Returns whether there are neither interceptors nor channel customizations.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public boolean isEmpty() {
    return interceptors.isEmpty() && changes.isEmpty();
  }

  @Override
  public String toString() {
    return "GrpcTuning[interceptors=%s, channelChanges=%s]"
        .formatted(interceptors.size(), changes.size());
  }

  /** Builds a {@link GrpcTuning}. Not thread-safe. */
  public static final class Builder {
    private final List<ClientInterceptor> interceptors = new ArrayList<>();
    private final List<Consumer<NettyChannelBuilder>> changes = new ArrayList<>();

    private Builder() {}

    /** Adds an interceptor. As in gRPC, the interceptor that is added last is called first. */
    public Builder interceptor(ClientInterceptor interceptor) {
      requireNonNull(interceptor, "interceptor");
      interceptors.add(interceptor);
      return this;
    }

    /**
     * Adds a function that customizes the gRPC channel. The client calls {@code tuning} with the
     * channel's builder, after it has applied its own configuration.
     */
    public Builder channel(Consumer<NettyChannelBuilder> tuning) {
      requireNonNull(tuning, "tuning");
      changes.add(tuning);
      return this;
    }

    /** Returns an immutable {@link GrpcTuning} with the current settings. */
    public GrpcTuning build() {
      return new GrpcTuning(this);
    }

    @Override
    public String toString() {
      return "GrpcTuning.Builder[interceptors=%s, channelChanges=%s]"
          .formatted(interceptors.size(), changes.size());
    }
  }
}
