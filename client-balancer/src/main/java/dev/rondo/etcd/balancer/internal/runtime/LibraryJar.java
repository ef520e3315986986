package dev.rondo.etcd.balancer.internal.runtime;

import java.net.URL;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A jar file that contains classes of a library.
 *
 * @param name the file name
 * @param version the version from the file name, such as {@code 1.68.1}. Empty if the jar is not
 *     one of the library's own, because the name and the manifest of a fat jar have the
 *     application's version
 */
record LibraryJar(String name, Optional<String> version) {
  /** Matches the name of the innermost jar in a URL. Some launchers nest jars inside jars. */
  private static final Pattern JAR = Pattern.compile(".*/([^/]+\\.jar)!?/.*");

  /** Returns the jar that contains a class file, or empty if the class file is in a directory. */
  static Optional<LibraryJar> of(URL classFile, String artifacts) {
    Matcher jar = JAR.matcher(classFile.toString());
    if (!jar.matches()) {
      return Optional.empty();
    }
    String name = jar.group(1);
    // Some packaging tools prefix the file name with the group ID.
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
