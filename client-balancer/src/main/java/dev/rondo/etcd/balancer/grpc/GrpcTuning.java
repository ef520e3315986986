package dev.rondo.etcd.balancer.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.ClientInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Adds gRPC interceptors to a connection, and customizes its channel. Interceptors see every
 * attempt, including retries, but cannot replace the retry rules.
 *
 * <p>Rondo controls retries, name resolution, load balancing, credentials and the authority.
 * Changing them here breaks the connection.
 */
public final class GrpcTuning {
  private final List<ClientInterceptor> interceptors;

  // Not combined into one lambda: that would load gRPC's builder before the libraries are checked.
  private final List<Consumer<NettyChannelBuilder>> changes;

  private GrpcTuning(Builder builder) {
    this.interceptors = List.copyOf(builder.interceptors);
    this.changes = List.copyOf(builder.changes);
  }

  /** Returns a builder without interceptors and changes. */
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

  /** Returns the function that customizes the channel's builder after Rondo has configured it. */
  public Consumer<NettyChannelBuilder> channel() {
    return builder -> changes.forEach(change -> change.accept(builder));
  }

  @Override
  public String toString() {
    return "GrpcTuning[interceptors=%s, channelChanges=%s]"
        .formatted(interceptors.size(), changes.size());
  }

  /** Builds a {@link GrpcTuning}. Not safe for use by many threads. */
  public static final class Builder {
    private final List<ClientInterceptor> interceptors = new ArrayList<>();
    private final List<Consumer<NettyChannelBuilder>> changes = new ArrayList<>();

    private Builder() {}

    /** Adds an interceptor. */
    public Builder interceptor(ClientInterceptor interceptor) {
      requireNonNull(interceptor, "interceptor");
      interceptors.add(interceptor);
      return this;
    }

    /** Calls {@code tuning} with the channel's builder after Rondo has configured it. */
    public Builder channel(Consumer<NettyChannelBuilder> tuning) {
      requireNonNull(tuning, "tuning");
      changes.add(tuning);
      return this;
    }

    /** Returns the settings. */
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
