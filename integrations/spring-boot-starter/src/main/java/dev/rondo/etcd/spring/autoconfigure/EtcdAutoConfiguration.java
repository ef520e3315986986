package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.connection.BundleTls;
import dev.rondo.etcd.spring.connection.EtcdFactory;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import dev.rondo.etcd.spring.shutdown.ClientCloser;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;

/**
 * Declares the {@link Etcd} bean. If the application imports configuration from etcd, the bean is
 * the client that the import has already opened. Otherwise it is a new client.
 */
@AutoConfiguration
@Conditional(WhenEnabled.class)
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdAutoConfiguration {
  @Bean
  static ClientCloser etcdClientCloser(ConfigurableApplicationContext context) {
    return new ClientCloser(context);
  }

  @Bean
  @Lazy(false) // the import's client needs certificate updates even if no bean injects it
  @ConditionalOnMissingBean
  Etcd etcd(
      EtcdProperties properties,
      ObjectProvider<EtcdImport> imports,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<EtcdConnectionDetails> details,
      ObjectProvider<EtcdBuilderCustomizer> customizers,
      ApplicationContext context) {
    var tls =
        new BundleTls(properties.ssl(), bundles.getIfAvailable(DefaultSslBundleRegistry::new));
    EtcdImport imported = imports.getIfAvailable(); // also finds a parent context's import
    Etcd etcd;
    if (imported == null) {
      etcd =
          EtcdFactory.open(
              properties,
              tls,
              details.getIfAvailable(),
              customizers.orderedStream().toList(),
              context.getClassLoader());
    } else {
      etcd = imported.clientFor(context);
      tls.catchUp(etcd.connection());
    }
    tls.keepCurrent(etcd.connection());
    return etcd;
  }
}
