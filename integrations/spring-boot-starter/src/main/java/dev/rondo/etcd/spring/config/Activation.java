package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.source.EtcdPropertySource;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Decides whether a document with conditions, such as {@code spring.config.activate.on-profile}, is
 * active in this application. Spring Boot has no public API for these rules. So this class lets
 * Spring Boot import the document into a copy of the environment, and checks whether the document
 * was added.
 */
final class Activation implements Predicate<PropertySource<?>> {
  private static final Map<String, Object> NO_OTHER_IMPORT =
      Map.of(
          "spring.config.location", EtcdLocation.SCHEME,
          "spring.config.additional-location", EtcdLocation.SCHEME,
          "spring.config.import", EtcdLocation.SCHEME);

  private final ConfigurableEnvironment environment;
  private final ClassLoader loader;

  Activation(ConfigurableEnvironment environment, ClassLoader loader) {
    this.environment = environment;
    this.loader = loader;
  }

  /**
   * Returns whether the document is active. If the document is invalid, this throws the same
   * exception that Spring Boot would throw for a file.
   */
  @Override
  public boolean test(PropertySource<?> document) {
    ConfigurableEnvironment copy =
        EnvironmentCopy.of(environment, source -> !EtcdPropertySource.isFromEtcd(source));
    copy.getPropertySources().addFirst(new MapPropertySource("only etcd", NO_OTHER_IMPORT));
    var bootstrap = new DefaultBootstrapContext();
    bootstrap.register(
        EtcdLoader.Contents.class,
        InstanceSupplier.of(marker -> marker.around(List.of(document), List.of())));
    ConfigDataEnvironmentPostProcessor.applyTo(copy, new DefaultResourceLoader(loader), bootstrap);
    return copy.getPropertySources().contains(document.getName());
  }
}
