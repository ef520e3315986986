package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.source.EtcdPropertySource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/**
 * Opens the import when the environment is ready, and closes it with the context or when the start
 * fails. Spring makes one listener for each application.
 */
final class ImportListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
  private @Nullable SpringApplication application;
  private @Nullable EtcdImport opened;

  /**
   * After all files are read and all post-processors have run, which may supply the endpoints or
   * decrypt the password. Before logging is set up, so that etcd can set log levels.
   */
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 1;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      application = event.getSpringApplication();
      open(prepared);
    } else if (opened != null && event.getSpringApplication() == application) { // not of a child
      if (event instanceof ApplicationContextInitializedEvent initialized) {
        opened.registerIn(initialized.getApplicationContext());
      } else if (event instanceof ApplicationFailedEvent) {
        opened.close();
      }
    }
  }

  private void open(ApplicationEnvironmentPreparedEvent event) {
    opened = null; // that of an earlier run belongs to its context
    if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
      return; // a build must not need etcd
    }
    ConfigurableEnvironment environment = event.getEnvironment();
    Optional<ImportMarker> marker = ImportMarker.in(environment);
    if (marker.isPresent() && !isLeftToAnotherApplication(environment)) {
      opened =
          new EtcdImport(marker.get(), environment, event.getSpringApplication().getClassLoader());
      event
          .getBootstrapContext()
          .register(EtcdLoader.Contents.class, InstanceSupplier.of(opened::reload));
    }
  }

  /**
   * A child application may share the environment of its parent. Spring Cloud's bootstrap
   * application sees an import in the arguments, but not the endpoints in the application's files.
   */
  private static boolean isLeftToAnotherApplication(ConfigurableEnvironment environment) {
    MutablePropertySources sources = environment.getPropertySources();
    return sources.stream().anyMatch(EtcdPropertySource::isFromEtcd)
        || (sources.contains("bootstrap") && !EtcdImport.hasEndpoints(environment));
  }
}
