package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.naming.ServiceAddress;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance from the etcd service registry, as a Spring Cloud {@link ServiceInstance}. The record
 * is public only so that SpEL expressions and serializers can access it.
 */
public record EtcdServiceInstance(String service, String id, ServiceAddress address)
    implements ServiceInstance {
  /** The metadata key whose value is "true" if the instance expects HTTPS. */
  static final String SECURE = "secure";

  @Override
  public String getInstanceId() {
    return id;
  }

  @Override
  public String getServiceId() {
    return service;
  }

  /**
   * Returns the host, with brackets if it is an IPv6 address, because Spring inserts the result
   * into URLs unchanged.
   */
  @Override
  public String getHost() {
    String hostAndPort = address.hostAndPort();
    return hostAndPort.substring(0, hostAndPort.lastIndexOf(':'));
  }

  @Override
  public int getPort() {
    return address.port();
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(address.metadata().get(SECURE));
  }

  @Override
  public URI getUri() {
    return URI.create((isSecure() ? "https://" : "http://") + address.hostAndPort());
  }

  @Override
  public Map<String, String> getMetadata() {
    return address.metadata();
  }
}
