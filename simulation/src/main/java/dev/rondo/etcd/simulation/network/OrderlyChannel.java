package dev.rondo.etcd.simulation;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/**
 * An in-process channel whose calls end in a fixed order when it is shut down. gRPC itself goes
 * through its subchannels and streams in the order of their identity hash codes.
 */
final class OrderlyChannel extends ManagedChannel {
  /** Builds such a channel. */
  static final class Builder extends ForwardingChannelBuilder2<Builder> {
    private final ManagedChannelBuilder<?> builder;
    private final Runnable closeSockets;

    Builder(ManagedChannelBuilder<?> builder, Runnable closeSockets) {
      this.builder = builder;
      this.closeSockets = closeSockets;
    }

    @Override
    protected ManagedChannelBuilder<?> delegate() {
      return builder;
    }

    @Override
    public ManagedChannel build() {
      return new OrderlyChannel(builder.build(), closeSockets);
    }
  }

  private final ManagedChannel channel;
  private final Runnable closeSockets;

  private OrderlyChannel(ManagedChannel channel, Runnable closeSockets) {
    this.channel = channel;
    this.closeSockets = closeSockets;
  }

  @Override
  public ManagedChannel shutdownNow() {
    channel.shutdown();
    closeSockets.run();
    return channel.shutdownNow();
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
