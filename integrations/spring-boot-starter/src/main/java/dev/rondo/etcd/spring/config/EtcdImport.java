package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import dev.rondo.etcd.spring.connection.BundleTls;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdFactory;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.source.EtcdPropertySource;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** The client and the watches that the import opens before any bean exists. */
public final class EtcdImport {
  private final DeferredLog log = new DeferredLog();
  private final ImportMarker marker;
  private final EtcdProperties properties;
  private final Map<String, String> written;
  private final List<String> prefixes;
  private final Etcd etcd;
  private final WatchedFolders folders;
  private final EtcdPropertySource firstSource;

  /** Connects, reads the folders, and adds them to {@code environment} at the marker. */
  EtcdImport(ImportMarker marker, ConfigurableEnvironment environment, ClassLoader loader) {
    Binder binder = Binder.get(environment);
    this.marker = marker;
    this.properties = bind(binder);
    this.written = asWritten(environment);
    this.prefixes = marker.location().folders(environment);
    this.etcd =
        EtcdFactory.open(
            properties, BundleTls.beforeBeans(properties.ssl(), binder), null, List.of(), loader);
    this.folders = new WatchedFolders(etcd.kv(), prefixes, properties.config());
    try {
      this.firstSource = load(environment);
    } catch (RuntimeException e) {
      etcd.close();
      throw e;
    }
  }

  private static EtcdProperties bind(Binder binder) {
    return binder.bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class);
  }

  /** Leaves placeholders as they are, because {@code ${random.uuid}} is no change. */
  private static Map<String, String> asWritten(Environment environment) {
    return new Binder(ConfigurationPropertySources.get(environment))
        .bind(EtcdProperties.PREFIX, Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of);
  }

  private EtcdPropertySource load(ConfigurableEnvironment environment) {
    var source = EtcdPropertySource.of(read(), environment);
    environment.getPropertySources().addBefore(marker.getName(), source);
    source.checkPlaceholders(environment);
    return source;
  }

  private List<ConfigFolder> read() {
    try {
      ConfigSnapshot snapshot = folders.read();
      if (snapshot.isEmpty()) {
        log.warn("etcd has no configuration yet in " + prefixes);
      } else {
        log.info("Imported revision " + snapshot.revision().value() + " of " + prefixes);
      }
      return snapshot.folders();
    } catch (EtcdException e) {
      String problem = "spring.config.import cannot read " + prefixes + ": " + e.getMessage();
      if (marker.location().isRequired()) {
        throw new EtcdConfigurationException(problem);
      }
      log.warn(problem + ". The application starts without these keys.");
      return List.of();
    }
  }

  /** Logs what happened before logging was set up. */
  void replayLog() {
    log.replayTo(EtcdImport.class);
  }

  /**
   * Returns the client for use as the application's bean.
   *
   * @throws EtcdConfigurationException if the context has settings that came too late for it
   */
  public Etcd clientFor(ApplicationContext context) {
    refuseLateSettings(context);
    return etcd;
  }

  /** Throws if the context has settings for the client that the import could not see. */
  public void refuseLateSettings(ApplicationContext context) {
    String[] customizers = context.getBeanNamesForType(EtcdBuilderCustomizer.class);
    if (customizers.length > 0) {
      throw tooLate(
          "The bean " + customizers[0], "Name its class in META-INF/spring.factories instead.");
    }
    String advice =
        "Set rondo.etcd.* in a file or as system properties, or use @WithEtcd in a test.";
    context
        .getBeansOfType(EtcdConnectionDetails.class)
        .forEach(
            (bean, details) -> {
              if (!details.endpoints().equals(properties.endpoints())) {
                throw tooLate("The bean " + bean, advice);
              }
            });
    asWritten(context.getEnvironment())
        .forEach(
            (name, value) -> {
              if (!value.equals(written.get(name))) {
                throw tooLate(EtcdProperties.PREFIX + "." + name, advice);
              }
            });
    if (!bind(Binder.get(context.getEnvironment())).endpoints().equals(properties.endpoints())) {
      throw tooLate("The placeholder in rondo.etcd.endpoints", advice);
    }
  }

  private static EtcdConfigurationException tooLate(String what, String advice) {
    return new EtcdConfigurationException(
        what + " comes too late: spring.config.import has already connected to etcd. " + advice);
  }

  EtcdPropertySource firstSource() {
    return firstSource;
  }

  WatchedFolders folders() {
    return folders;
  }

  void close() {
    etcd.close();
  }
}
