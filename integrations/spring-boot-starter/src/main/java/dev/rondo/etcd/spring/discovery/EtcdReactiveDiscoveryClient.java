package dev.rondo.etcd.spring.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Does the same as {@link EtcdDiscoveryClient}. With WebFlux on the class path, the load balancer
 * asks only reactive clients.
 */
final class EtcdReactiveDiscoveryClient implements ReactiveDiscoveryClient {
  private final SharedDirectory directory;

  EtcdReactiveDiscoveryClient(SharedDirectory directory) {
    this.directory = directory;
  }

  @Override
  public Flux<ServiceInstance> getInstances(String serviceId) {
    return Mono.fromFuture(() -> directory.instances(serviceId)).flatMapIterable(all -> all);
  }

  @Override
  public Flux<String> getServices() {
    return Mono.fromFuture(directory::services).flatMapIterable(all -> all);
  }

  @Override
  public Mono<Void> reactiveProbe() {
    return Mono.empty();
  }

  @Override
  public String description() {
    return EtcdDiscoveryClient.DESCRIPTION;
  }

  @Override
  public int getOrder() {
    return EtcdDiscoveryClient.ORDER;
  }
}
