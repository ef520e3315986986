package dev.rondo.etcd.examples.restart;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.naming.RegisteredServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A web server and a gRPC server that start and stop together. Each has its own client of etcd, as
 * if they were two processes.
 */
record OrdersInstance(
    String name, ConfigurableApplicationContext web, Etcd grpcEtcd, RegisteredServer grpc) {
  static OrdersInstance start(List<String> endpoints, String name) throws IOException {
    Etcd etcd = Etcd.builder().endpoints(endpoints).build();
    return new OrdersInstance(
        name, WebOrders.serve(endpoints, name), etcd, GrpcOrders.serve(etcd, name));
  }

  /** Closes both servers. Each leaves the registry, drains, and then closes its port. */
  CompletableFuture<Void> stop() {
    Executor newThread = task -> new Thread(task, "stop " + name).start();
    return CompletableFuture.allOf(
        CompletableFuture.runAsync(web::close, newThread),
        CompletableFuture.runAsync(grpc::close, newThread).thenRun(grpcEtcd::close));
  }
}
