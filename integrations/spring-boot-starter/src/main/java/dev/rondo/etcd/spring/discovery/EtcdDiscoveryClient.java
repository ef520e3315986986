package dev.rondo.etcd.spring.discovery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Answers from the application's directory, without a call to etcd. */
final class EtcdDiscoveryClient implements DiscoveryClient {
  static final String DESCRIPTION = "Services in etcd";

  /**
   * After instances from properties and from other registries, which an outage of etcd must not
   * hide.
   */
  static final int ORDER = DEFAULT_ORDER + 1;

  private final SharedDirectory directory;

  EtcdDiscoveryClient(SharedDirectory directory) {
    this.directory = directory;
  }

  @Override
  public List<ServiceInstance> getInstances(String serviceId) {
    return join(directory.instances(serviceId));
  }

  @Override
  public List<String> getServices() {
    return join(directory.services());
  }

  private static <T> T join(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  @Override
  public String description() {
    return DESCRIPTION;
  }

  @Override
  public int getOrder() {
    return ORDER;
  }
}
