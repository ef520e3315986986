package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import dev.rondo.etcd.spring.connection.BundleTls;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdFactory;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.source.FolderName;
import dev.rondo.etcd.spring.threads.StallMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The state of {@code spring.config.import=etcd:} in one application: the client, the watched
 * folders and the imported property sources. It is created before any bean exists, and is later
 * registered as a bean.
 */
public final class EtcdImport {
  private static final String BEAN = "etcdImport";

  private final DeferredLog log = new DeferredLog();
  private final EtcdProperties properties;
  private final Map<String, String> written;
  private final List<FolderName> names;
  private final Etcd etcd;
  private final WatchedFolders folders;
  private final ImportedSources sources;
  private volatile ConfigStatus lastOutcome = ConfigStatus.current(Revision.NONE);
  private volatile @Nullable StallMonitor stalls; // null until the starter applies changes
  private volatile Runnable beforeCloudRefresh = () -> {};

  /**
   * Connects to etcd, reads the folders, and inserts their property sources into {@code
   * environment} at the positions that {@code marker} has reserved.
   */
  EtcdImport(ImportMarker marker, ConfigurableEnvironment environment, ClassLoader loader) {
    Binder binder = Binder.get(environment);
    this.properties = bind(binder);
    this.written = asWritten(environment);
    this.names = marker.location().folders(environment, properties.config());
    this.sources = new ImportedSources(environment, loader, marker, properties.config());
    this.etcd =
        EtcdFactory.open(
            properties, BundleTls.beforeBeans(properties.ssl(), binder), null, List.of(), loader);
    this.folders = new WatchedFolders(etcd.kv(), names, properties.config());
    try {
      ConfigSnapshot first = read(ImportMarker.isRequiredIn(environment));
      sources.install(sources.prepare(first, new StaticListableBeanFactory()));
      sources.newWarnings().forEach(log::warn);
    } catch (RuntimeException e) {
      etcd.close();
      throw e;
    }
  }

  /**
   * Returns the import of this context, ignoring parent contexts. Callers use this method instead
   * of {@code @ConditionalOnBean}, because an ahead-of-time build evaluates conditions at build
   * time, and the import may be added only at deployment.
   */
  public static Optional<EtcdImport> of(ApplicationContext context) {
    return context.containsLocalBean(BEAN)
        ? Optional.of(context.getBean(BEAN, EtcdImport.class))
        : Optional.empty();
  }

  /** Returns whether {@code environment} configures endpoints or DNS discovery. */
  static boolean hasEndpoints(Environment environment) {
    EtcdProperties properties = bind(Binder.get(environment));
    return !properties.endpoints().isEmpty() || properties.discovery().isSet();
  }

  private static EtcdProperties bind(Binder binder) {
    return binder.bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class);
  }

  /**
   * Returns the {@code rondo.etcd.*} properties with their placeholders unresolved. Otherwise, a
   * value such as {@code ${random.uuid}} would look like a change each time it is read.
   */
  private static Map<String, String> asWritten(Environment environment) {
    return new Binder(ConfigurationPropertySources.get(environment))
        .bind(EtcdProperties.PREFIX, Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of);
  }

  private ConfigSnapshot read(boolean isRequired) {
    try {
      ConfigSnapshot snapshot = folders.read();
      if (snapshot.isEmpty()) {
        log.warn(
            "etcd has no configuration yet in "
                + names
                + ". If you expected keys there, check their prefixes and spring.application.name");
      } else {
        log.info("Imported " + names + " from etcd at revision " + snapshot.revision().value());
      }
      lastOutcome = ConfigStatus.current(snapshot.revision());
      return snapshot;
    } catch (EtcdException e) {
      String problem = "spring.config.import cannot read " + names + ": " + e.getMessage();
      if (isRequired) {
        throw new EtcdConfigurationException(problem);
      }
      log.warn(problem + ". The application starts without these keys.");
      lastOutcome = lastOutcome.with(ConfigStatus.State.UNREADABLE, String.valueOf(e.getMessage()));
      return new ConfigSnapshot(
          Revision.NONE, names.stream().map(name -> new ConfigFolder(name, List.of())).toList());
    }
  }

  /**
   * Registers this import as a bean in the new context, and logs the messages that were deferred
   * until logging was set up.
   */
  void registerIn(ConfigurableApplicationContext context) {
    var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
    beans.registerSingleton(BEAN, this);
    beans.registerDisposableBean(BEAN, this::close);
    sources.moveTo(context);
    log.replayTo(EtcdImport.class);
  }

  /**
   * Returns the import's client, for use as the application's {@code Etcd} bean.
   *
   * @throws EtcdConfigurationException if the context has client settings that were added after the
   *     client was built
   */
  public Etcd clientFor(ApplicationContext context) {
    refuseLateSettings(context);
    return etcd;
  }

  /**
   * Throws if the context has client settings, in beans or properties, that were not yet available
   * when the import built its client.
   */
  public void refuseLateSettings(ApplicationContext context) {
    String[] customizers = context.getBeanNamesForType(EtcdBuilderCustomizer.class);
    if (customizers.length > 0) {
      throw tooLate(
          "The bean " + customizers[0], "List its class in META-INF/spring.factories instead.");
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
              String whole = EtcdProperties.PREFIX + "." + name;
              if (!value.equals(written.get(name))
                  && EtcdProperties.isNeededToImport(ConfigurationPropertyName.adapt(whole, '.'))) {
                throw tooLate(whole, advice);
              }
            });
    if (!bind(Binder.get(context.getEnvironment())).endpoints().equals(properties.endpoints())) {
      throw tooLate("The placeholder in rondo.etcd.endpoints", advice);
    }
  }

  private static EtcdConfigurationException tooLate(String what, String advice) {
    return new EtcdConfigurationException(
        what
            + " comes too late to take effect, because spring.config.import has already connected"
            + " to etcd. "
            + advice);
  }

  /** Returns the state of the first of the {@link #problems}, and the reasons for all of them. */
  public ConfigStatus status() {
    ConfigStatus outcome = lastOutcome;
    List<ConfigStatus> problems = problemsAfter(outcome);
    return problems.isEmpty()
        ? outcome
        : outcome.with(
            problems.get(0).state(),
            problems.stream().map(ConfigStatus::reason).collect(Collectors.joining("; ")));
  }

  /**
   * Returns the reasons why the configuration is not current. The calling thread looks for stuck
   * steps and delayed watches itself, because the threads that are involved in those problems
   * cannot report them.
   */
  public List<ConfigStatus> problems() {
    return problemsAfter(lastOutcome);
  }

  private List<ConfigStatus> problemsAfter(ConfigStatus outcome) {
    List<ConfigStatus> problems = new ArrayList<>();
    if (outcome.state() != ConfigStatus.State.CURRENT) {
      problems.add(outcome);
    }
    Optional.ofNullable(stalls)
        .flatMap(StallMonitor::problem)
        .ifPresent(reason -> problems.add(outcome.with(ConfigStatus.State.STUCK, reason)));
    if (outcome.state() != ConfigStatus.State.UNREADABLE) {
      folders
          .watchProblem()
          .ifPresent(reason -> problems.add(outcome.with(ConfigStatus.State.UNREADABLE, reason)));
    }
    return problems;
  }

  /** Returns the outcome of the last attempt to read and apply the configuration. */
  ConfigStatus lastOutcome() {
    return lastOutcome;
  }

  void setLastOutcome(ConfigStatus next) {
    lastOutcome = next;
  }

  void reportStallsOf(StallMonitor monitor) {
    stalls = monitor;
  }

  /** Sets the action to run when a Spring Cloud refresh is about to reload this import. */
  void beforeCloudRefresh(Runnable action) {
    beforeCloudRefresh = action;
  }

  /**
   * Returns the imported property sources to a Spring Cloud refresh, which decrypts them together
   * with the configuration files.
   */
  ConfigData reload(ImportMarker marker) {
    beforeCloudRefresh.run();
    return sources.at(marker);
  }

  ImportedSources sources() {
    return sources;
  }

  WatchedFolders folders() {
    return folders;
  }

  void close() {
    etcd.close();
  }
}
