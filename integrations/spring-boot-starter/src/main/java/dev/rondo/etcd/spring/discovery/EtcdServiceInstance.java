package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.naming.ServiceAddress;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An entry of the registry, as Spring Cloud sees it. It is public for expressions and serializers.
 */
public record EtcdServiceInstance(String service, String id, ServiceAddress address)
    implements ServiceInstance {
  /** The entry of the metadata that is "true" if the instance expects HTTPS. */
  static final String SECURE = "secure";

  @Override
  public String getInstanceId() {
    return id;
  }

  @Override
  public String getServiceId() {
    return service;
  }

  /** Spring puts the result into URLs as it is, so an IPv6 address has its brackets. */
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
