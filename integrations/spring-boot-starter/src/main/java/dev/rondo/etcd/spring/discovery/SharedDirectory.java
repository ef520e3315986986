package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.naming.ServiceAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The one directory of an application. It is opened at its first use, so an application that only
 * registers reads no other instance.
 */
final class SharedDirectory implements AutoCloseable {
  private final ServiceRegistry<ServiceAddress> registry;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private final CompletableFuture<ServiceDirectory<ServiceAddress>> opened =
      new CompletableFuture<>();
  private final CompletableFuture<ServiceDirectory<ServiceAddress>> tried =
      new CompletableFuture<>();

  SharedDirectory(ServiceRegistry<ServiceAddress> registry) {
    this.registry = registry;
  }

  void open() {
    if (isStarted.compareAndSet(false, true)) {
      ServiceDirectory<ServiceAddress> directory = registry.directory();
      directory.onStatusChange(
          status -> {
            if (status.state() != DirectoryStatus.State.LOADING || status.failure().isPresent()) {
              tried.complete(directory);
            }
          });
      opened.complete(directory);
    }
  }

  /**
   * Callers wait for the first attempt to load the directory. If that fails, they fail at once
   * until a later one succeeds.
   */
  private <T> CompletableFuture<T> read(Function<ServiceDirectory<ServiceAddress>, T> reader) {
    open();
    return tried.thenApply(reader);
  }

  CompletableFuture<List<String>> services() {
    return read(ServiceDirectory::services);
  }

  CompletableFuture<List<ServiceInstance>> instances(String service) {
    return read(
        directory -> {
          List<ServiceInstance> instances = new ArrayList<>();
          directory
              .instances(service)
              .forEach(
                  (id, address) -> instances.add(new EtcdServiceInstance(service, id, address)));
          return instances;
        });
  }

  @Override
  public void close() {
    var unused = opened.thenAccept(ServiceDirectory::close);
  }
}
