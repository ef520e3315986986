package dev.rondo.etcd.spring.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The reactive counterpart of {@link EtcdDiscoveryClient}. If WebFlux is on the class path, Spring
 * Cloud LoadBalancer uses only reactive discovery clients.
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
