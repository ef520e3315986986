package dev.rondo.etcd.spring.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Spring Cloud's {@link DiscoveryClient} for etcd. It answers from the local cache in {@link
 * SharedDirectory}, instead of calling etcd for each lookup.
 */
final class EtcdDiscoveryClient implements DiscoveryClient {
  static final String DESCRIPTION = "Services in etcd";

  /**
   * Makes Spring Cloud ask this client after the other discovery clients, so that an etcd outage
   * cannot hide instances that come from properties or from other registries.
   */
  static final int ORDER = DEFAULT_ORDER + 1;

  private final SharedDirectory directory;

  EtcdDiscoveryClient(SharedDirectory directory) {
    this.directory = directory;
  }

  @Override
  public List<ServiceInstance> getInstances(String serviceId) {
    return directory.await(directory.instances(serviceId));
  }

  @Override
  public List<String> getServices() {
    return directory.await(directory.services());
  }

  /**
   * Does nothing. The application's etcd role may lack permission to read other instances, and that
   * must not make its health status {@code DOWN}.
   */
  @Override
  public void probe() {}

  @Override
  public String description() {
    return DESCRIPTION;
  }

  @Override
  public int getOrder() {
    return ORDER;
  }
}
