package dev.rondo.etcd.integration.compatibility;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the classes that applications may use. */
public final class PublicClasses {
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(.+)</artifactId>");

  private PublicClasses() {}

  /** Returns the names of the released modules: all that the BOM lists. */
  static List<String> modules(Path project) throws IOException {
    Path bom = project.resolve("packaging/bom/pom.xml");
    Path bomOfEarlyReleases = project.resolve("bom/pom.xml");
    return artifacts(Files.readString(Files.exists(bom) ? bom : bomOfEarlyReleases)).stream()
        .map(artifact -> artifact.replaceFirst("^rondo-", ""))
        .toList();
  }

  /** Returns the IDs of the artifacts in the text of a BOM. */
  public static List<String> artifacts(String bom) {
    return ARTIFACT
        .matcher(bom.substring(bom.indexOf("<dependencyManagement>")))
        .results()
        .map(artifact -> artifact.group(1))
        .toList();
  }

  /**
   * Returns the class directories of the released modules. The shaded client has no classes of its
   * own.
   */
  static List<Path> directories(Path project) throws IOException {
    return modules(project).stream()
        .flatMap(module -> Stream.of(module, "integrations/" + module))
        .map(folder -> project.resolve(folder).resolve("target/classes"))
        .filter(classes -> Files.isDirectory(classes.resolve("dev")))
        .toList();
  }

  /** Returns the names of the packages that applications may use. */
  public static Set<String> packages(Path project) throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path directory : directories(project)) {
      for (Path type : exported(directory)) {
        names.add(
            directory.relativize(type.getParent()).toString().replace(File.separatorChar, '.'));
      }
    }
    return names;
  }

  /** Returns what the descriptors of other modules rely on: names, and transitive requirements. */
  static Set<String> descriptors(List<Path> directories) throws IOException {
    Set<String> lines = new TreeSet<>();
    for (Path directory : directories) {
      descriptor(directory)
          .ifPresent(
              module -> {
                String name = "module " + module.name();
                lines.add(name);
                module.requires().stream()
                    .filter(required -> required.modifiers().contains(Modifier.TRANSITIVE))
                    .forEach(
                        required -> lines.add(name + " requires transitive " + required.name()));
              });
    }
    return lines;
  }

  /** Returns a jar of all classes in exported packages. */
  static byte[] jar(List<Path> directories) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream jar = new JarOutputStream(bytes)) {
      for (Path directory : directories) {
        for (Path type : exported(directory)) {
          jar.putNextEntry(new JarEntry(directory.relativize(type).toString()));
          Files.copy(type, jar);
        }
      }
    }
    return bytes.toByteArray();
  }

  private static List<Path> exported(Path directory) throws IOException {
    List<Path> types;
    try (Stream<Path> files = Files.walk(directory)) {
      types = files.filter(file -> file.toString().endsWith(".class")).sorted().toList();
    }
    Set<Path> packages =
        descriptor(directory)
            .map(module -> exports(module, directory))
            .orElseGet(() -> usedWithoutDescriptor(rootPackage(types)));
    return types.stream().filter(type -> packages.contains(type.getParent())).toList();
  }

  /** Returns the packages that are exported to everybody. */
  private static Set<Path> exports(ModuleDescriptor module, Path directory) {
    return module.exports().stream()
        .filter(export -> !export.isQualified())
        .map(export -> directory.resolve(export.source().replace('.', '/')))
        .collect(Collectors.toSet());
  }

  private static Optional<ModuleDescriptor> descriptor(Path directory) throws IOException {
    Path file = directory.resolve("module-info.class");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (InputStream bytes = Files.newInputStream(file)) {
      return Optional.of(ModuleDescriptor.read(bytes));
    }
  }

  /** Returns the root package, the companion's "activity" and the starter's "integration". */
  private static Set<Path> usedWithoutDescriptor(Path root) {
    return Set.of(root, root.resolve("activity"), root.resolve("integration"));
  }

  private static Path rootPackage(List<Path> types) {
    return types.stream()
        .map(Path::getParent)
        .min(Comparator.comparingInt(Path::getNameCount))
        .orElseThrow();
  }
}
