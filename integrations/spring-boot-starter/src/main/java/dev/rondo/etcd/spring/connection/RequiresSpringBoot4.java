package dev.rondo.etcd.spring.connection;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Refuses an older Spring Boot, on which the starter would half work, and log passwords because
 * {@link GrpcLogLevel} is not loaded. This class must use nothing that only Spring Boot 4 has.
 */
final class RequiresSpringBoot4
    implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  /** Before any file is read. Spring Boot reports the failure of an earlier event less clearly. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    String version = SpringBootVersion.getVersion();
    if (version.startsWith("2.") || version.startsWith("3.")) {
      throw new EtcdConfigurationException(
          "rondo-spring-boot-starter needs Spring Boot 4 or later, but this application has "
              + version);
    }
  }
}
