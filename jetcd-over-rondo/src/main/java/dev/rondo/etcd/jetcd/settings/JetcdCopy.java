package dev.rondo.etcd.jetcd.settings;

import java.net.URL;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A copy of the real jetcd's classes that was found on the class path.
 *
 * @param location the jar or directory that contains the copy
 */
record JetcdCopy(Kind kind, String location) {
  /**
   * Class files that exist in jetcd but not in the bridge. The first exists since jetcd 0.7, and
   * the second in older versions.
   */
  private static final List<String> JETCD_ONLY_CLASSES =
      List.of("io/etcd/jetcd/impl/ClientImpl.class", "io/etcd/jetcd/ClientImpl.class");

  private static final String SHARED = "io/etcd/jetcd/ClientBuilder.class";
  private static final String OURS = JetcdCopy.class.getName().replace('.', '/') + ".class";

  /**
   * The class loader to search. Falls back to the system class loader if the bridge is on the boot
   * class path, as it may be in a Java agent.
   */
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

  /** Where jetcd's classes are, ordered from the worst case to the most harmless. */
  enum Kind {
    /** In jetcd's own jar. */
    JETCD_CORE,
    /** Merged into the same jar as the bridge's classes. */
    MERGED,
    /** In another library's jar that comes before the bridge, so jetcd's classes are loaded. */
    BEFORE_OURS,
    /** In another library's jar that comes after the bridge, so the bridge's classes are loaded. */
    BEHIND_OURS
  }

  /**
   * Searches the class path for jetcd. If there are several copies, returns the one with the worst
   * {@link Kind}.
   */
  static Optional<JetcdCopy> find() {
    return JETCD_ONLY_CLASSES.stream()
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

  /**
   * Returns the jar or directory from which a class file is actually loaded. The order of {@link
   * #locations} does not reliably show that.
   */
  private static Optional<String> used(String file) {
    return Optional.ofNullable(LOADER.getResource(file)).map(found -> location(found, file));
  }

  private static String location(URL found, String file) {
    return found.toString().replace(file, "").replaceAll("^jar:|!?/$", "");
  }

  /**
   * Returns whether the bridge's classes hide this copy, so that the application still runs on
   * Rondo.
   */
  boolean isHidden() {
    return kind == Kind.BEHIND_OURS;
  }

  /** Returns a message that explains the effect on the application and how to fix it. */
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
