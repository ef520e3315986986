package dev.rondo.etcd.spring.source;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.boot.context.config.InvalidConfigDataPropertyException;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * The result of parsing an application's configuration folders at one revision: the property
 * sources, and any warnings. Immutable.
 */
public final class ParsedFolders {
  private final List<EtcdPropertySource> sources = new ArrayList<>();
  private final long storedBytes;
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, Placed> winners = new LinkedHashMap<>(); // by property name

  /**
   * A value and the name of its property source. Moving a value to another source counts as a
   * change, because the value may then have a different precedence, or belong to a different list.
   */
  private record Placed(String source, Object value) {}

  /**
   * Parses the keys in {@code folders}.
   *
   * @param folders later folders override earlier ones
   * @param others the environment's property sources that do not come from etcd
   * @param isActive decides whether a document with activation conditions applies
   * @throws EtcdConfigurationException if a key is invalid
   */
  public ParsedFolders(
      List<ConfigFolder> folders,
      List<PropertySource<?>> others,
      Predicate<PropertySource<?>> isActive) {
    this.storedBytes = folders.stream().mapToLong(ConfigFolder::storedBytes).sum();
    var budget = new ParseBudget(storedBytes);
    for (ConfigFolder folder : folders) {
      for (EtcdPropertySource source : folder.sources(budget, warnings::add)) {
        if (applies(source, others, isActive, budget)) {
          sources.add(0, withoutPropertiesReadBeforeImport(source));
        }
      }
    }
    for (EtcdPropertySource source : sources) {
      for (EtcdProperty property : source.properties()) {
        winners.putIfAbsent(property.name(), new Placed(source.getName(), property.value()));
      }
    }
  }

  private static boolean applies(
      EtcdPropertySource source,
      List<PropertySource<?>> others,
      Predicate<PropertySource<?>> isActive,
      ParseBudget budget) {
    List<EtcdProperty> steering =
        source.properties().stream().filter(EtcdProperty::controlsImports).toList();
    // Spring Boot resolves the placeholders in these properties while it decides whether the
    // document is active, so check their expansion first. At that point, the other sources take
    // precedence over the document.
    List<PropertySource<?>> inOrder = Stream.concat(others.stream(), Stream.of(source)).toList();
    steering.forEach(new PlaceholderExpansion(inOrder, budget)::check);
    try {
      return steering.isEmpty() || isActive.test(source);
    } catch (InvalidConfigDataPropertyException e) {
      throw new EtcdConfigurationException(
          "%s sets %s, which Spring Boot no longer supports; rename the property to %s"
              .formatted(
                  e.getProperty().getOrigin(), e.getProperty().getName(), e.getReplacement()));
    } catch (RuntimeException e) { // omit the message, which quotes the value
      throw new EtcdConfigurationException(
          "Spring Boot cannot evaluate "
              + steering.stream().map(EtcdProperty::toString).collect(joining(" or "))
              + ". Check that the value is valid (the reason is omitted, because it may quote the"
              + " value)");
    }
  }

  private EtcdPropertySource withoutPropertiesReadBeforeImport(EtcdPropertySource source) {
    for (EtcdProperty property : source.properties()) {
      if (property.isReadBeforeImport() && !property.isCondition()) {
        warnings.add(
            property
                + " is ignored: this property is read before the import from etcd. Set it in a"
                + " file, an environment variable or a command-line argument instead");
      }
    }
    return source.without(EtcdProperty::isReadBeforeImport);
  }

  /**
   * Returns the property sources. Earlier sources override later ones, as in a Spring {@code
   * Environment}.
   */
  public List<EtcdPropertySource> sources() {
    return List.copyOf(sources);
  }

  /**
   * Returns a warning for each key or property that probably does not have the effect that its
   * author intended.
   */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * Returns the etcd key with the highest precedence that sets the property {@code name}, or empty
   * if no key sets it.
   */
  public Optional<Origin> originOf(String name) {
    return sources.stream()
        .flatMap(source -> Stream.ofNullable(source.getOrigin(name)))
        .findFirst();
  }

  /**
   * Returns the names of the properties that were added, changed, removed, or moved to another
   * property source.
   */
  public Set<String> changesSince(ParsedFolders before) {
    Set<String> names = new TreeSet<>(winners.keySet());
    names.addAll(before.winners.keySet());
    names.removeIf(name -> Objects.equals(winners.get(name), before.winners.get(name)));
    return Collections.unmodifiableSet(names);
  }

  /**
   * Throws an {@link EtcdConfigurationException} if the placeholders in a value are circular, or
   * expand beyond the limits in {@link ParseBudget}.
   *
   * @param environment an environment that already contains {@link #sources()}
   */
  public void checkPlaceholders(ConfigurableEnvironment environment) {
    var placeholders =
        new PlaceholderExpansion(environment.getPropertySources(), new ParseBudget(storedBytes));
    Set<String> names = new HashSet<>();
    for (EtcdPropertySource source : sources) {
      for (EtcdProperty property : source.properties()) {
        if (names.add(property.name())) { // skip values that an earlier source overrides
          placeholders.check(property);
        }
      }
    }
  }

  @Override
  public String toString() {
    return sources.toString();
  }
}
