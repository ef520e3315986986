package dev.rondo.etcd.examples.restart;

import dev.rondo.etcd.Etcd;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Three instances, and a caller that keeps them under load over gRPC and over HTTP. */
final class Deployment implements AutoCloseable {
  static {
    // Several applications share this JVM, and none of them is to reset the log of the others.
    System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }

  private final List<String> endpoints;
  private final Deque<OrdersInstance> instances = new ArrayDeque<>(); // the oldest first
  private final ConfigurableApplicationContext checkout;
  private final ManagedChannel channel;
  private final List<RequestLoad> loads;
  private int started;

  Deployment(List<String> endpoints) throws IOException {
    this.endpoints = endpoints;
    while (instances.size() < 3) {
      startInstance().grpc().registration().awaitRegistered(Duration.ofMinutes(1));
    }
    checkout = WebOrders.startCheckout(endpoints);
    channel = GrpcOrders.connect();
    RestClient client = checkout.getBean(RestClient.Builder.class).build();
    loads =
        List.of(
            new RequestLoad("gRPC", () -> GrpcOrders.place(channel)),
            new RequestLoad("Spring", () -> WebOrders.place(client)));
    instances.forEach(this::awaitRequests);
  }

  private OrdersInstance startInstance() throws IOException {
    instances.add(OrdersInstance.start(endpoints, "orders-" + ++started));
    return instances.getLast();
  }

  private void awaitRequests(OrdersInstance instance) {
    loads.forEach(
        load -> load.firstAnswerOf(instance.name()).orTimeout(1, TimeUnit.MINUTES).join());
  }

  OrdersInstance oldest() {
    return instances.getFirst();
  }

  /**
   * Stops the oldest instance, starts another on new ports, and returns when that gets requests.
   */
  OrdersInstance restartOldest() throws IOException {
    instances.removeFirst().stop().join();
    OrdersInstance successor = startInstance();
    awaitRequests(successor);
    return successor;
  }

  /** Returns the caller's client of etcd. */
  Etcd caller() {
    return checkout.getBean(Etcd.class);
  }

  List<RequestLoad> loads() {
    return loads;
  }

  @Override
  public void close() {
    loads.forEach(RequestLoad::close);
    channel.shutdownNow();
    checkout.close();
    CompletableFuture.allOf(
            instances.stream().map(OrdersInstance::stop).toArray(CompletableFuture[]::new))
        .join();
  }
}
