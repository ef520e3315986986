package dev.rondo.etcd.integration.release;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the packages that applications may use. */
final class PublicPackages {
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(.+)</artifactId>");

  private PublicPackages() {}

  /** Returns the IDs of the artifacts in the text of a BOM. */
  static List<String> artifacts(String bom) {
    return ARTIFACT
        .matcher(bom.substring(bom.indexOf("<dependencyManagement>")))
        .results()
        .map(artifact -> artifact.group(1))
        .toList();
  }

  /** Returns the names of the public packages of all released modules in a compiled project. */
  static Set<String> of(Path project) throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path classes : classDirectories(project)) {
      Path descriptor = classes.resolve("module-info.class");
      names.addAll(Files.exists(descriptor) ? exportedBy(descriptor) : withoutDescriptor(classes));
    }
    return names;
  }

  /** Leaves out the shaded client, which has no classes of its own. */
  private static List<Path> classDirectories(Path project) throws IOException {
    return artifacts(Files.readString(project.resolve("packaging/bom/pom.xml"))).stream()
        .map(artifact -> artifact.replaceFirst("^rondo-", ""))
        .flatMap(module -> Stream.of(module, "integrations/" + module))
        .map(folder -> project.resolve(folder).resolve("target/classes"))
        .filter(classes -> Files.isDirectory(classes.resolve("dev")))
        .toList();
  }

  private static List<String> exportedBy(Path descriptor) throws IOException {
    try (InputStream bytes = Files.newInputStream(descriptor)) {
      return ModuleDescriptor.read(bytes).exports().stream()
          .filter(export -> !export.isQualified())
          .map(ModuleDescriptor.Exports::source)
          .toList();
    }
  }

  /** Returns the root package, the companion's "activity" and the starter's "integration". */
  private static List<String> withoutDescriptor(Path classes) throws IOException {
    try (Stream<Path> files = Files.walk(classes)) {
      Path root =
          files
              .filter(file -> file.toString().endsWith(".class"))
              .sorted()
              .map(Path::getParent)
              .min(Comparator.comparingInt(Path::getNameCount))
              .orElseThrow();
      return Stream.of(root, root.resolve("activity"), root.resolve("integration"))
          .filter(Files::isDirectory)
          .map(folder -> classes.relativize(folder).toString().replace(File.separatorChar, '.'))
          .toList();
    }
  }
}
