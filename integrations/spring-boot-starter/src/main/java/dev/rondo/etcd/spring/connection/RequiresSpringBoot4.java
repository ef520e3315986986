package dev.rondo.etcd.spring.connection;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Makes startup fail on Spring Boot 2 or 3. The starter would only partly work there, and could log
 * passwords, because those versions do not load {@link GrpcLogLevel}. This class has to run on
 * those versions, so it must not use any API that is new in Spring Boot 4.
 */
final class RequiresSpringBoot4
    implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  /**
   * Runs before any configuration file is read. We could listen to an even earlier event, but
   * Spring Boot reports a failure there less clearly.
   */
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
