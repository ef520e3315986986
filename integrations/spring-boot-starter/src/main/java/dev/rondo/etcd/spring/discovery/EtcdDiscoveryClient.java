package dev.rondo.etcd.spring.discovery;

import java.util.List;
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
    return directory.await(directory.instances(serviceId));
  }

  @Override
  public List<String> getServices() {
    return directory.await(directory.services());
  }

  /** Reads nothing: a role that may not read other instances must not make its application down. */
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
