package dev.rondo.etcd.spring.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Parses the keys whose value is a YAML or properties file, with Spring Boot's own loaders. */
final class Documents {
  private static final Set<String> YAML = Set.of("data", "data.yaml", "data.yml");
  private static final String PROPERTIES = "data.properties";
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
  private static final ConfigurationPropertyName ON_PROFILE =
      ConfigurationPropertyName.of("spring.config.activate.on-profile");

  private Documents() {}

  static boolean isDocument(ConfigKey key) {
    return YAML.contains(key.name()) || PROPERTIES.equals(key.name());
  }

  /** Returns the properties of each part of the file that is for the active profiles. */
  static List<List<EtcdProperty>> parse(ConfigKey key, Environment environment) {
    List<PropertySource<?>> parts = YAML.contains(key.name()) ? loadYaml(key) : loadProperties(key);
    return parts.stream()
        .filter(part -> isActive(key, part, environment))
        .map(part -> properties(key, (EnumerablePropertySource<?>) part))
        .toList();
  }

  private static List<PropertySource<?>> loadYaml(ConfigKey key) {
    var file = new ByteArrayResource(key.text().getBytes(UTF_8));
    List<PropertySource<?>> parts;
    try {
      parts = new YamlPropertySourceLoader().load(key.name(), file);
    } catch (MarkedYAMLException e) {
      Mark place = e.getProblemMark();
      throw key.refused(
          "is not valid YAML" + (place == null ? "" : " in line " + (place.getLine() + 1)));
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // An anchor may contain itself.
      throw key.refused("is not valid YAML");
    }
    if (parts.stream().anyMatch(Documents::isNoMapping)) {
      throw key.refused("is not a YAML mapping; a properties file belongs in " + PROPERTIES);
    }
    return parts;
  }

  /** Spring gives this name to a scalar or a list at the top level. */
  private static boolean isNoMapping(PropertySource<?> part) {
    return part.containsProperty("document") || part.containsProperty("document[0]");
  }

  private static List<PropertySource<?>> loadProperties(ConfigKey key) {
    // The loader would read the bytes as ISO 8859-1.
    String ascii =
        NOT_ASCII
            .matcher(key.text())
            .replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
    try {
      return new PropertiesPropertySourceLoader()
          .load(key.name(), new ByteArrayResource(ascii.getBytes(UTF_8)));
    } catch (IOException | RuntimeException e) {
      throw key.refused("is not a valid properties file");
    }
  }

  private static String escape(String text) {
    return text.chars().mapToObj("\\u%04x"::formatted).collect(joining());
  }

  private static boolean isActive(ConfigKey key, PropertySource<?> part, Environment environment) {
    try {
      var profiles =
          new Binder(ConfigurationPropertySources.from(part))
              .bind(ON_PROFILE, Bindable.of(String[].class));
      return !profiles.isBound() || environment.matchesProfiles(profiles.get());
    } catch (RuntimeException e) {
      throw key.refused("has no valid profile expression in " + ON_PROFILE);
    }
  }

  private static List<EtcdProperty> properties(ConfigKey key, EnumerablePropertySource<?> part) {
    return Stream.of(part.getPropertyNames())
        .filter(name -> !isCondition(EtcdProperty.relaxed(name)))
        .map(
            name ->
                new EtcdProperty(name, Objects.requireNonNullElse(part.getProperty(name), ""), key))
        .toList();
  }

  private static boolean isCondition(ConfigurationPropertyName name) {
    return ON_PROFILE.equals(name) || ON_PROFILE.isParentOf(name);
  }
}
