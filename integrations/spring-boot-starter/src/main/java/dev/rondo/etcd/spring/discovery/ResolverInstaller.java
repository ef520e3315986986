package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.naming.EtcdNaming;
import dev.rondo.etcd.spring.shutdown.ClosedWithClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Installs the gRPC name resolver for etcd before other beans build their channels, and removes it
 * when the application shuts down.
 */
final class ResolverInstaller
    implements BeanFactoryInitializer<ListableBeanFactory>, ClosedWithClient {
  private static final Logger log = LoggerFactory.getLogger(ResolverInstaller.class);

  private final Subscription installed;

  ResolverInstaller(EtcdNaming naming, String scheme) {
    this.installed = RegistryProperties.checked(() -> install(naming, scheme));
  }

  private static Subscription install(EtcdNaming naming, String scheme) {
    try {
      return naming.installResolver(scheme);
    } catch (IllegalStateException taken) {
      // Only warn, because the application may use its own resolver and not need ours.
      log.warn(
          "no resolver for gRPC was installed: {}."
              + " In Spring Boot, set the scheme with {}.grpc-scheme",
          taken.getMessage(),
          RegistryProperties.PREFIX);
      return () -> {};
    }
  }

  /**
   * Does nothing. This class implements the interface only so that Spring creates this bean before
   * the other beans.
   */
  @Override
  public void initialize(ListableBeanFactory beans) {}

  @Override
  public void close() {
    installed.close();
  }
}
