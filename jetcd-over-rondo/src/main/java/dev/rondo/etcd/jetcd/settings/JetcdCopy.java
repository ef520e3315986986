package dev.rondo.etcd.jetcd.settings;

import java.net.URL;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * jetcd's own classes on the class path.
 *
 * @param location the jar or directory that has them
 */
record JetcdCopy(Kind kind, String location) {
  /** What only jetcd has, since version 0.7 and before. */
  private static final List<String> THEIRS =
      List.of("io/etcd/jetcd/impl/ClientImpl.class", "io/etcd/jetcd/ClientImpl.class");

  private static final String SHARED = "io/etcd/jetcd/ClientBuilder.class";
  private static final String OURS = JetcdCopy.class.getName().replace('.', '/') + ".class";

  /** The loader is null on the boot class path, where agents may be. */
  private static final ClassLoader LOADER =
      Objects.requireNonNullElseGet(
          JetcdCopy.class.getClassLoader(), ClassLoader::getSystemClassLoader);

  private static final Pattern JETCD_CORE = Pattern.compile("jetcd-core(-\\d[^/]*)?\\.jar$");

  private static final String EXCLUSION =
      """
      Remove the dependency on io.etcd:jetcd-core. If it is a transitive dependency (see mvn \
      dependency:tree -Dincludes=io.etcd:jetcd-core), add \
      <exclusion><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></exclusion> in \
      Maven, or exclude(group = "io.etcd", module = "jetcd-core") in Gradle""";

  private static final String BUNDLED =
      """
      %s has its own copy of jetcd, which excluding io.etcd artifacts does not remove. If that \
      jar contains only jetcd, exclude the jar itself.\s""";

  /** Where the classes are, the worst case first. */
  enum Kind {
    /** In jetcd's own jar. */
    JETCD_CORE,
    /** In one jar with ours. */
    MERGED,
    /** In another jar, whose classes are used. */
    BEFORE_OURS,
    /** In another jar, whose classes ours hide. */
    BEHIND_OURS
  }

  /** Returns the worst of the copies. */
  static Optional<JetcdCopy> find() {
    return THEIRS.stream()
        .flatMap(JetcdCopy::locations)
        .map(location -> new JetcdCopy(kind(location), location))
        .min(Comparator.comparing(JetcdCopy::kind));
  }

  private static Kind kind(String location) {
    if (JETCD_CORE.matcher(location).find()) {
      return Kind.JETCD_CORE;
    }
    Optional<String> ours = used(OURS);
    if (ours.equals(Optional.of(location))) {
      return Kind.MERGED;
    }
    return ours.equals(used(SHARED)) ? Kind.BEHIND_OURS : Kind.BEFORE_OURS;
  }

  private static Stream<String> locations(String file) {
    return LOADER.resources(file).map(found -> location(found, file));
  }

  /** Returns where a class is loaded from. The order of {@link #locations} does not tell. */
  private static Optional<String> used(String file) {
    return Optional.ofNullable(LOADER.getResource(file)).map(found -> location(found, file));
  }

  private static String location(URL found, String file) {
    return found.toString().replace(file, "").replaceAll("^jar:|!?/$", "");
  }

  /** Returns whether the program runs on Rondo all the same. */
  boolean isHidden() {
    return kind == Kind.BEHIND_OURS;
  }

  /** Returns what this means for the program, and what can be done. */
  String advice() {
    return switch (kind) {
      case JETCD_CORE ->
          """
          jetcd and jetcd-over-rondo are both on the class path and have the same classes, so this \
          application might be running on jetcd instead of Rondo (found %s). %s"""
              .formatted(location, EXCLUSION);
      case MERGED ->
          """
          jetcd and jetcd-over-rondo were merged into %s and have the same classes, so this \
          application might be running on jetcd instead of Rondo. %s. If a library has jetcd \
          inside its own jar, exclude that jar's io/etcd/** files from the merge"""
              .formatted(location, EXCLUSION);
      case BEFORE_OURS ->
          BUNDLED.formatted(location)
              + """
              It comes before jetcd-over-rondo on the class path, so this application does not run \
              on Rondo. Put jetcd-over-rondo first, or replace jetcd-over-rondo with rondo-client, \
              whose class names do not conflict with jetcd's""";
      case BEHIND_OURS ->
          BUNDLED.formatted(location)
              + """
              As long as jetcd-over-rondo comes first on the class path, both this application and \
              that library run on Rondo. The library will fail with a NoSuchMethodError if it \
              passes relocated (shaded) gRPC, Netty or protobuf types to jetcd's API""";
    };
  }
}
