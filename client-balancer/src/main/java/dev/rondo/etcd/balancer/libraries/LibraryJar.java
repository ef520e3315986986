package dev.rondo.etcd.balancer.libraries;

import java.net.URL;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A jar with classes of a library.
 *
 * @param name of the file
 * @param version numbers with dots between them; empty if the jar is not one of the library's own,
 *     since the name and the manifest of a merged jar have the version of the application
 */
record LibraryJar(String name, Optional<String> version) {
  /** The innermost jar: some launchers keep jars inside of jars. */
  private static final Pattern JAR = Pattern.compile(".*/([^/]+\\.jar)!?/.*");

  /** Returns the jar of a class file, or nothing if it is in a directory. */
  static Optional<LibraryJar> of(URL classFile, String artifacts) {
    Matcher jar = JAR.matcher(classFile.toString());
    if (!jar.matches()) {
      return Optional.empty();
    }
    String name = jar.group(1);
    // some packagers put the group before the name
    Matcher own =
        Pattern.compile("(?:.+\\.)?" + artifacts + "-(\\d{1,9}(?:\\.\\d{1,9})+).*").matcher(name);
    return Optional.of(
        new LibraryJar(name, own.matches() ? Optional.of(own.group(1)) : Optional.empty()));
  }

  boolean isOlderThan(String other) {
    return version.filter(own -> Arrays.compare(numbers(own), numbers(other)) < 0).isPresent();
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
