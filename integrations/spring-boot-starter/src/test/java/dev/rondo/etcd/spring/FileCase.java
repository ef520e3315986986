package dev.rondo.etcd.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.yaml.snakeyaml.Yaml;

/**
 * Configuration that can be written to etcd or to files.
 *
 * @param expected a part of the result
 * @param parts the text of each file, and the single keys of each folder, by their path
 */
record FileCase(String name, String expected, Map<String, String> parts) {
  private static final Pattern FOLDER = Pattern.compile("(\\w+)(?:,(\\w+))?/(.*)");

  /** The files that stand for a folder of etcd. Later ones win. */
  private static final List<String> FILES =
      List.of(
          "application.yml", "application.properties", "data.yml", "data.properties", "keys.yml");

  static List<FileCase> all() throws IOException {
    String text = new ClassPathResource("same-as-file.txt").getContentAsString(UTF_8);
    return Stream.of(text.split("(?m)^== ")).skip(1).map(FileCase::parse).toList();
  }

  static FileCase parse(String text) {
    String[] sections = Secrets.encryptIn(text).split("(?m)^-- ", -1);
    String[] head = sections[0].strip().split(" \\| ", 2);
    Map<String, String> parts = new LinkedHashMap<>();
    for (int i = 1; i < sections.length; i++) {
      String[] pathAndText = sections[i].strip().split("\n", 2);
      parts.put(pathAndText[0], pathAndText[1]);
    }
    return new FileCase(head[0], head[1], parts);
  }

  boolean needsJasypt() {
    return parts.values().stream().anyMatch(text -> text.contains("ENC("));
  }

  Map<String, String> asKeys() {
    Map<String, String> keys = new LinkedHashMap<>();
    parts.forEach(
        (path, text) -> {
          if (path.endsWith("/")) {
            singleKeys(text).forEach((key, value) -> keys.put("config/" + path + key, value));
          } else {
            keys.put("config/" + path, text);
          }
        });
    return keys;
  }

  private static Map<String, String> singleKeys(String lines) {
    Map<String, String> keys = new LinkedHashMap<>();
    lines.lines().map(line -> line.split("=", 2)).forEach(pair -> keys.put(pair[0], pair[1]));
    return keys;
  }

  /** Writes the files, and returns their locations for {@code spring.config.import}. */
  String asFiles(Path root) throws IOException {
    for (var part : parts.entrySet()) {
      Matcher path = FOLDER.matcher(part.getKey());
      assertThat(path.matches()).isTrue();
      String name =
          Map.of("", "keys.yml", "data", "data.yml").getOrDefault(path.group(3), path.group(3));
      String forProfile =
          path.group(2) == null ? name : name.replace(".", "-" + path.group(2) + ".");
      Files.writeString(
          Files.createDirectories(root.resolve(path.group(1))).resolve(forProfile),
          path.group(3).isEmpty() ? new Yaml().dump(singleKeys(part.getValue())) : part.getValue());
    }
    return Stream.of("application", "shop")
        .flatMap(folder -> FILES.stream().map(root.resolve(folder)::resolve))
        .map(file -> "optional:" + file.toUri())
        .collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return name;
  }
}
