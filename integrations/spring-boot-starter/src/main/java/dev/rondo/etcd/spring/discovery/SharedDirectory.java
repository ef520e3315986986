package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.naming.ServiceAddress;
import dev.rondo.etcd.spring.shutdown.ClosedWithClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Holds the application's single {@link ServiceDirectory}, the local cache of service instances
 * that both discovery clients read. The directory is opened on first use, so an application that
 * only registers itself never reads other instances.
 */
final class SharedDirectory implements ClosedWithClient {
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
   * Applies {@code reader} once the first attempt to load the directory has finished. If that
   * attempt has failed, reads fail immediately until a later attempt succeeds.
   */
  private <T> CompletableFuture<T> read(Function<ServiceDirectory<ServiceAddress>, T> reader) {
    open();
    return tried.thenApply(reader);
  }

  /**
   * Adds a listener for changes to the list of service names. This method does not open the
   * directory.
   */
  Subscription onServicesChange(Consumer<List<String>> listener) {
    var subscribed = opened.thenApply(directory -> directory.onServicesChange(listener));
    return () -> {
      subscribed.cancel(false); // in case the directory is not open yet
      var unused = subscribed.thenAccept(Subscription::close);
    };
  }

  /**
   * Waits for the result of a read.
   *
   * @throws EtcdException with code {@code CANCELLED} if the thread is interrupted
   */
  <T> T await(CompletableFuture<T> read) {
    try {
      return read.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      // throws CANCELLED, unless loading has just finished
      opened.join().awaitLoaded(Duration.ZERO);
      return read.join();
    }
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
