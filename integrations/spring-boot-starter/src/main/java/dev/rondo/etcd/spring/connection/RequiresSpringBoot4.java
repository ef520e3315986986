package dev.rondo.etcd.spring.connection;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Refuses an older Spring Boot, on which the starter would half work, and log passwords because
 * {@link GrpcLogLevel} is not loaded.
 *
 * <p>The check is in the constructor: every version of Spring Boot creates the initializers of
 * {@code spring.factories} before it loads any other class of ours. This class must use nothing
 * that only Spring Boot 4 has.
 */
final class RequiresSpringBoot4
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  RequiresSpringBoot4() {
    String version = SpringBootVersion.getVersion();
    if (version.startsWith("2.") || version.startsWith("3.")) {
      throw new EtcdConfigurationException(
          "rondo-spring-boot-starter needs Spring Boot 4 or later, but this application has "
              + version);
    }
  }

  @Override
  public void initialize(ConfigurableApplicationContext context) {}
}
