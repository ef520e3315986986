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
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/**
 * Opens the {@link EtcdImport} when the environment is ready, and makes sure that it is closed with
 * the context, or when startup fails. Spring creates one instance of this listener for each
 * application.
 */
final class ImportListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
  private @Nullable SpringApplication application;
  private @Nullable EtcdImport opened;

  /**
   * Runs after all files have been read and all post-processors have run, because they may supply
   * the endpoints or decrypt the password. Runs before logging is set up, so that keys in etcd can
   * set log levels.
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
    } else if (opened != null && event.getSpringApplication() == application) { // ignore children
      if (event instanceof ApplicationContextInitializedEvent initialized) {
        opened.registerIn(initialized.getApplicationContext());
      } else if (event instanceof ApplicationFailedEvent failed && !willCloseContext(failed)) {
        opened.close();
      }
    }
  }

  /** An active context closes the import itself, after the beans that may still use the client. */
  private static boolean willCloseContext(ApplicationFailedEvent event) {
    ConfigurableApplicationContext context = event.getApplicationContext();
    return context != null && context.isActive();
  }

  private void open(ApplicationEnvironmentPreparedEvent event) {
    opened = null; // an import from an earlier run is closed by that run's context
    if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
      return; // an ahead-of-time build must work without etcd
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
   * Returns whether this application should skip the import, because a related application performs
   * it. There are two cases. A child application may share its parent's environment, which already
   * has the sources from etcd. And Spring Cloud's bootstrap application sees an import that is
   * given as an argument, but does not see the endpoints in the main application's files.
   */
  private static boolean isLeftToAnotherApplication(ConfigurableEnvironment environment) {
    MutablePropertySources sources = environment.getPropertySources();
    return sources.stream().anyMatch(EtcdPropertySource::isFromEtcd)
        || (sources.contains("bootstrap") && !EtcdImport.hasEndpoints(environment));
  }
}
