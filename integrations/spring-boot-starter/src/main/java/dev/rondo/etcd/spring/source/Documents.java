package dev.rondo.etcd.spring.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Parses keys whose value is a YAML or properties file, using Spring Boot's own loaders. */
final class Documents {
  /**
   * The key names that are parsed as files. Later files override earlier ones. The {@code
   * application.*} files have the same precedence among themselves as in Spring Boot.
   */
  static final List<String> FILE_NAMES =
      List.of(
          "application.yaml",
          "application.yml",
          "application.properties",
          "data",
          "data.properties",
          "data.yaml",
          "data.yml");

  private static final Pattern OTHER_FILE_NAME =
      Pattern.compile(
          ".*\\.ya?ml|(application|bootstrap|data)([-_][^.]*)?\\.(properties|json|xml)");
  private static final Pattern DOCUMENT_AS_KEY = Pattern.compile("\\bdocument[\"']?\\s*:");
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

  private Documents() {}

  static boolean isFile(ConfigKey key) {
    return FILE_NAMES.contains(key.name());
  }

  /**
   * Returns whether the user probably meant this key as a file, although its name is not in {@link
   * #FILE_NAMES}.
   */
  static boolean looksLikeFile(ConfigKey key) {
    return OTHER_FILE_NAME.matcher(key.name()).matches()
        || (key.name().endsWith(".properties") && key.text().strip().contains("\n"));
  }

  /** Returns the keys that are files, from the lowest precedence to the highest. */
  static List<ConfigKey> filesAmong(List<ConfigKey> keys) {
    return keys.stream()
        .filter(Documents::isFile)
        .sorted(Comparator.comparingInt(key -> FILE_NAMES.indexOf(key.name())))
        .toList();
  }

  /** Returns the properties of each document in the file. */
  static List<List<EtcdProperty>> parse(ConfigKey key, ParseBudget budget) {
    List<PropertySource<?>> parts =
        key.name().endsWith(".properties") ? loadProperties(key, budget) : loadYaml(key, budget);
    return parts.stream().map(part -> properties(key, (EnumerablePropertySource<?>) part)).toList();
  }

  private static List<PropertySource<?>> loadYaml(ConfigKey key, ParseBudget budget) {
    var file = new ByteArrayResource(key.text().getBytes(UTF_8));
    List<PropertySource<?>> parts;
    try {
      YamlExpansion.charge(key, budget);
      parts = new YamlPropertySourceLoader().load(key.name(), file);
    } catch (EtcdConfigurationException e) {
      throw e;
    } catch (MarkedYAMLException e) {
      Mark place = e.getProblemMark();
      throw key.refused(
          "is not valid YAML" + (place == null ? "" : " at line " + (place.getLine() + 1)));
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw key.refused("is not valid YAML");
    }
    if (parts.stream().anyMatch(Documents::isScalarOrList)
        && !DOCUMENT_AS_KEY.matcher(key.text()).find()) {
      throw key.refused("is not a YAML mapping; a properties file belongs in data.properties");
    }
    return parts;
  }

  /**
   * Returns whether the top level of a YAML document seems to be a scalar or a list. Spring exposes
   * such a value under the property name {@code document}.
   */
  private static boolean isScalarOrList(PropertySource<?> part) {
    return part.containsProperty("document") || part.containsProperty("document[0]");
  }

  private static List<PropertySource<?>> loadProperties(ConfigKey key, ParseBudget budget) {
    try {
      PropertiesExpansion.charge(key, budget);
      // The loader reads bytes as ISO 8859-1, so escape all non-ASCII characters.
      String ascii =
          NOT_ASCII
              .matcher(key.text())
              .replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
      return new PropertiesPropertySourceLoader()
          .load(key.name(), new ByteArrayResource(ascii.getBytes(UTF_8)));
    } catch (EtcdConfigurationException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw key.refused("is not a valid properties file; check its backslash escapes");
    }
  }

  private static String escape(String text) {
    return text.chars().mapToObj("\\u%04x"::formatted).collect(joining());
  }

  private static List<EtcdProperty> properties(ConfigKey key, EnumerablePropertySource<?> part) {
    return Stream.of(part.getPropertyNames())
        .map(
            name ->
                new EtcdProperty(name, Objects.requireNonNullElse(part.getProperty(name), ""), key))
        .toList();
  }
}
