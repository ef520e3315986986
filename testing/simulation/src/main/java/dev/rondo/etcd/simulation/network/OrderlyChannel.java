package dev.rondo.etcd.simulation.network;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/** An in-process channel whose calls end in a {@link CallOrder}, also when it is shut down. */
public final class OrderlyChannel extends ManagedChannel {
  /** Builds such a channel. */
  public static final class Builder extends ForwardingChannelBuilder2<Builder> {
    private final ManagedChannelBuilder<?> builder;
    private final CallOrder order;

    public Builder(ManagedChannelBuilder<?> builder, CallOrder order) {
      this.builder = builder;
      this.order = order;
    }

    @Override
    protected ManagedChannelBuilder<?> delegate() {
      return builder;
    }

    @Override
    public ManagedChannel build() {
      return new OrderlyChannel(builder.intercept(order).build(), order);
    }
  }

  private final ManagedChannel channel;
  private final CallOrder order;

  private OrderlyChannel(ManagedChannel channel, CallOrder order) {
    this.channel = channel;
    this.order = order;
  }

  @Override
  public ManagedChannel shutdownNow() {
    order.during(channel::shutdownNow);
    return this;
  }

  @Override
  public ManagedChannel shutdown() {
    return channel.shutdown();
  }

  @Override
  public boolean isShutdown() {
    return channel.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated(); // there is no other thread to wait for
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return channel.getState(requestConnection);
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return channel.newCall(method, options);
  }

  @Override
  public String authority() {
    return channel.authority();
  }
}
