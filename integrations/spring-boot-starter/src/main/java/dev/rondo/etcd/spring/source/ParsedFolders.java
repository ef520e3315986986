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

/** The property sources that the folders of one revision give to an application. Immutable. */
public final class ParsedFolders {
  private final List<EtcdPropertySource> sources = new ArrayList<>();
  private final long storedBytes;
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, Placed> winners = new LinkedHashMap<>(); // by property name

  /** The same value in another source may rank differently, and belongs to another list. */
  private record Placed(String source, Object value) {}

  /**
   * Parses the keys.
   *
   * @param folders later ones override earlier ones
   * @param others the environment's sources that do not come from etcd
   * @param isActive says whether a document with conditions applies
   * @throws EtcdConfigurationException if a key cannot be used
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
          sources.add(0, withoutWhatIsReadEarlier(source));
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
        source.properties().stream().filter(EtcdProperty::steersImports).toList();
    // Spring Boot resolves these placeholders while it decides, and lets the other sources win.
    List<PropertySource<?>> inOrder = Stream.concat(others.stream(), Stream.of(source)).toList();
    steering.forEach(new PlaceholderExpansion(inOrder, budget)::check);
    try {
      return steering.isEmpty() || isActive.test(source);
    } catch (InvalidConfigDataPropertyException e) {
      throw new EtcdConfigurationException(
          "%s sets %s, which Spring Boot has replaced with %s"
              .formatted(
                  e.getProperty().getOrigin(), e.getProperty().getName(), e.getReplacement()));
    } catch (RuntimeException e) { // its message quotes the value
      throw new EtcdConfigurationException(
          "Spring Boot cannot evaluate "
              + steering.stream().map(EtcdProperty::toString).collect(joining(" or "))
              + ". Check that the value is valid");
    }
  }

  private EtcdPropertySource withoutWhatIsReadEarlier(EtcdPropertySource source) {
    for (EtcdProperty property : source.properties()) {
      if (property.isReadEarlier() && !property.isCondition()) {
        warnings.add(
            property
                + " is ignored: this property is read before the import from etcd. Set it in a"
                + " file, an environment variable or a command-line argument instead");
      }
    }
    return source.without(EtcdProperty::isReadEarlier);
  }

  /** Returns the sources. Earlier ones win, as in an environment. */
  public List<EtcdPropertySource> sources() {
    return List.copyOf(sources);
  }

  /** Returns a sentence for each key or property that does not do what its writer expects. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the key whose value {@code name} has in etcd; empty if there is none. */
  public Optional<Origin> originOf(String name) {
    return sources.stream()
        .flatMap(source -> Stream.ofNullable(source.getOrigin(name)))
        .findFirst();
  }

  /** Returns the names of the properties that were added, changed, moved or removed. */
  public Set<String> changesSince(ParsedFolders before) {
    Set<String> names = new TreeSet<>(winners.keySet());
    names.addAll(before.winners.keySet());
    names.removeIf(name -> Objects.equals(winners.get(name), before.winners.get(name)));
    return Collections.unmodifiableSet(names);
  }

  /**
   * Refuses a value whose placeholders can never be resolved, or expand too far.
   *
   * @param environment has these sources
   */
  public void checkPlaceholders(ConfigurableEnvironment environment) {
    var placeholders =
        new PlaceholderExpansion(environment.getPropertySources(), new ParseBudget(storedBytes));
    Set<String> names = new HashSet<>();
    for (EtcdPropertySource source : sources) {
      for (EtcdProperty property : source.properties()) {
        if (names.add(property.name())) { // the first source wins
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
