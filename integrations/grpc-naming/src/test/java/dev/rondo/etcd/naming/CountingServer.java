package dev.rondo.etcd.naming;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A server on loopback with gRPC's health service, which counts its calls. */
final class CountingServer implements AutoCloseable {
  final AtomicInteger calls = new AtomicInteger();
  final Server server;

  CountingServer() {
    this(builder -> {});
  }

  CountingServer(Consumer<NettyServerBuilder> settings) {
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    settings.accept(builder);
    builder.addService(
        new HealthGrpc.HealthImplBase() {
          @Override
          public void check(
              HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
            calls.incrementAndGet();
            response.onNext(HealthCheckResponse.getDefaultInstance());
            response.onCompleted();
          }
        });
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes a call, and returns how it has ended. */
  static Status call(ManagedChannel channel) {
    try {
      var unused =
          HealthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(30, TimeUnit.SECONDS)
              .check(HealthCheckRequest.getDefaultInstance());
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  /** Returns how many of ten calls arrive here. All of them must succeed. */
  int shareOfTenCalls(ManagedChannel channel) {
    int before = calls.get();
    for (int i = 0; i < 10; i++) {
      assertThat(call(channel)).isEqualTo(Status.OK);
    }
    return calls.get() - before;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
