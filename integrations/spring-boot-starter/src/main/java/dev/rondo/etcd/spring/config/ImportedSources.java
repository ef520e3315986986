package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.EtcdPropertySource;
import dev.rondo.etcd.spring.source.ParsedFolders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Manages the property sources from etcd in the application's environment. Startup and every later
 * change take the same two steps: {@link #prepare} tries a revision on a copy of the environment,
 * and {@link #install} transfers the result to the real environment. Only one thread at a time may
 * use this class.
 */
final class ImportedSources {
  private static final String NEXT = "next of ";

  private final ClassLoader loader;
  private final ImportMarker marker;
  private final @Nullable Boolean profilesFirst;
  private ConfigurableEnvironment environment;
  private ConfigSnapshot installedSnapshot = new ConfigSnapshot(Revision.NONE, List.of());
  private volatile ParsedFolders installed =
      new ParsedFolders(List.of(), List.of(), document -> true);
  private List<String> warnings = List.of();

  /** The property sources for each of the two positions that the {@link ImportMarker} reserves. */
  private record Places(List<EtcdPropertySource> ordinary, List<EtcdPropertySource> ofProfiles) {}

  ImportedSources(
      ConfigurableEnvironment environment,
      ClassLoader loader,
      ImportMarker marker,
      EtcdProperties.Config config) {
    this.environment = environment;
    this.loader = loader;
    this.marker = marker;
    this.profilesFirst = config.profilesFirst();
  }

  /** Returns whether {@code source} is replaced whenever a new revision is installed. */
  private static boolean isReplaceable(PropertySource<?> source) {
    return EtcdPropertySource.isFromEtcd(source) || source.getName().equals(CipherValues.SOURCE);
  }

  /**
   * Switches to the environment of the newly created context. Spring may have copied the property
   * sources into an environment of a different class. If there is a parent context, Spring has also
   * merged in the parent's sources, which may come from different etcd folders. In that case, the
   * revision is installed again to replace them.
   */
  void moveTo(ConfigurableApplicationContext context) {
    environment = context.getEnvironment();
    if (context.getParent() != null) {
      install(prepare(installedSnapshot, context.getParent()));
    }
  }

  ConfigSnapshot installedSnapshot() {
    return installedSnapshot;
  }

  ParsedFolders installed() {
    return installed;
  }

  /**
   * Parses and decrypts a revision on a copy of the environment.
   *
   * @param beans supplies the beans for decryption; empty during startup
   * @throws dev.rondo.etcd.spring.connection.EtcdConfigurationException if a key is invalid
   */
  Trial prepare(ConfigSnapshot snapshot, BeanFactory beans) {
    ConfigurableEnvironment copy =
        EnvironmentCopy.of(environment, source -> !EtcdPropertySource.isFromEtcd(source));
    var parsed =
        new ParsedFolders(
            snapshot.folders(),
            copy.getPropertySources().stream().toList(),
            new Activation(environment, loader));
    Places places = placesOf(parsed);
    addAfter(marker.placeOfProfiles(), places.ofProfiles(), copy);
    addAfter(marker.ordinaryPlace(), places.ordinary(), copy);
    var trial = new Trial(snapshot, parsed, copy, parsed.changesSince(installed));
    if (CipherValues.isSupported(loader)) {
      CipherValues.decrypt(trial, beans);
    }
    parsed.checkPlaceholders(copy);
    if (JasyptValues.isSupported(loader)) {
      JasyptValues.decrypt(trial, beans);
    }
    return trial;
  }

  private Places placesOf(ParsedFolders parsed) {
    var places = new Places(new ArrayList<>(), new ArrayList<>());
    for (EtcdPropertySource source : parsed.sources()) {
      boolean ranksHigher = Boolean.TRUE.equals(profilesFirst) && source.folder().isOfProfile();
      (ranksHigher ? places.ofProfiles() : places.ordinary()).add(source);
    }
    return places;
  }

  private static void addAfter(
      String place, List<EtcdPropertySource> sources, ConfigurableEnvironment environment) {
    String above = place;
    for (EtcdPropertySource source : sources) {
      environment.getPropertySources().addAfter(above, source);
      above = source.getName();
    }
  }

  /**
   * Replaces the imported sources in the application's environment with the sources from {@code
   * trial}.
   *
   * <p>Spring can only replace one source at a time, while other threads may be reading. So the new
   * sources are first added above the old ones, starting with the highest precedence. The old
   * sources are then removed, starting with the lowest precedence. During the switch, each property
   * has either its old or its new value, and never a value from a source that is normally
   * overridden.
   */
  void install(Trial trial) {
    MutablePropertySources target = environment.getPropertySources();
    List<PropertySource<?>> old = new ArrayList<>();
    target.stream().filter(ImportedSources::isReplaceable).forEach(each -> old.add(0, each));
    MutablePropertySources next = trial.environment().getPropertySources();
    String above = null;
    for (PropertySource<?> source : next) {
      if (isReplaceable(source)) {
        above = addUnderOtherName(source, above, target);
      } else if (target.contains(source.getName())) {
        above = source.getName();
      }
    }
    old.forEach(source -> target.remove(source.getName()));
    next.stream()
        .filter(ImportedSources::isReplaceable)
        .forEach(source -> target.replace(NEXT + source.getName(), source));
    installedSnapshot = trial.snapshot();
    installed = trial.folders();
  }

  private static String addUnderOtherName(
      PropertySource<?> source, @Nullable String above, MutablePropertySources target) {
    var renamed = new CompositePropertySource(NEXT + source.getName());
    renamed.addPropertySource(source);
    if (above == null) {
      target.addFirst(renamed);
    } else {
      target.addAfter(above, renamed);
    }
    return renamed.getName();
  }

  /**
   * Returns the warnings about the installed revision, except for warnings that already applied at
   * the previous call.
   */
  List<String> newWarnings() {
    Set<String> known = Set.copyOf(warnings);
    warnings = new ArrayList<>(installed.warnings());
    if (profilesFirst == null) {
      warnings.addAll(HiddenProperties.warnings(installed, environment, marker));
    }
    return warnings.stream().filter(warning -> !known.contains(warning)).toList();
  }

  /**
   * Returns the installed sources. A Spring Cloud refresh needs them, because it reloads all
   * imports. Unlike the other methods, this one may be called from any thread.
   */
  ConfigData at(ImportMarker place) {
    if (!place.equals(marker)) {
      return EtcdLoader.NOTHING.at(place);
    }
    Places places = placesOf(installed);
    return place.around(places.ordinary(), places.ofProfiles());
  }
}
