package dev.rondo.etcd.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A program in a comparison, usually a client.
 *
 * @param name the name in the table
 * @param program the program to start
 * @param arguments the first arguments of the program
 * @param isJvm whether the program is a JVM, which gets the same flags as all others
 */
public record Contestant(String name, Path program, List<String> arguments, boolean isJvm) {
  /** The plain gRPC stub, with which all clients are compared. */
  public static final String STUB = "stub";

  /** The client that the goals are for. */
  public static final String RONDO = "Rondo";

  /** One of the other clients, with its version. */
  public static final String JETCD = "jetcd 0.8.7";

  /** The program for {@link #JETCD}, with only its jars exchanged. */
  public static final String JETCD_OVER_RONDO = "jetcd over Rondo";

  /** Another client, with its version. */
  public static final String IBM = "IBM 0.0.24";

  /** etcd's own client, with its version. */
  public static final String GO = "Go 3.7.4";

  /** The system property that tells {@link #RONDO} the name of its pick policy. */
  public static final String POLICY = "benchmark.policy";

  /** The system property that tells {@link #RONDO} the interval of its heartbeat. */
  public static final String HEARTBEAT_MILLIS = "benchmark.heartbeat";

  /** The system property that tells {@link #RONDO} to write exactly once. */
  public static final String WRITES_EXACTLY_ONCE = "benchmark.exactlyOnce";

  private static final String BEFORE = RONDO + ", before";
  private static final String ROOT = "dev.rondo.etcd.benchmarks.";

  /** Returns a program that runs in a JVM of its own. */
  public static Contestant java(String name, String mainClass, String classPath) {
    return new Contestant(
        name,
        Path.of(System.getProperty("java.home"), "bin", "java"),
        List.of("-cp", classPath, mainClass),
        true);
  }

  /**
   * Returns a program that the build has created.
   *
   * @param benchmarks the directory of all benchmarks
   * @param name the name in the table
   * @param folder the directory of the module below {@code benchmarks}
   * @param mainClass without the package that all benchmarks share
   */
  public static Contestant built(Path benchmarks, String name, String folder, String mainClass)
      throws IOException {
    return java(name, ROOT + mainClass, classPath(benchmarks, folder, folder));
  }

  /** Returns a program that was compiled against jetcd, on the jars of {@code jetcd-over-rondo}. */
  public static Contestant jetcdOverRondo(Path benchmarks, String mainClass) throws IOException {
    return java(
        JETCD_OVER_RONDO,
        ROOT + mainClass,
        classPath(benchmarks, "peers/jetcd", "peers/jetcd-over-rondo"));
  }

  /** Returns a program for {@link #RONDO}, with Netty's epoll transport for x86-64. */
  public static Contestant rondoWithEpoll(Path benchmarks, String mainClass) throws IOException {
    String epoll =
        Files.readString(benchmarks.resolve("rondo-and-stub/target/epoll-class-path")).strip();
    return java(
        RONDO + ", epoll",
        ROOT + mainClass,
        classPath(benchmarks, "rondo-and-stub", "rondo-and-stub") + ":" + epoll);
  }

  /** Returns a program for the plain stub, on {@code grpc-netty-shaded}. */
  public static Contestant overShadedGrpc(Path benchmarks, String name, String mainClass)
      throws IOException {
    return java(name, ROOT + mainClass, classPath(benchmarks, "rondo-and-stub", "shaded-grpc"));
  }

  /** Returns this program for {@link #RONDO} with this heartbeat. */
  public Contestant withHeartbeat(int millis) {
    return variant("heartbeat " + millis + " ms", "-D" + HEARTBEAT_MILLIS + "=" + millis);
  }

  /** Returns this program for {@link #RONDO} with the pick policy of this name. */
  public Contestant withPolicy(String policy) {
    return variant(policy, "-D" + POLICY + "=" + policy);
  }

  /** Returns this program with one more JVM flag, and with {@code title} after its name. */
  public Contestant variant(String title, String flag) {
    return new Contestant(name + ", " + title, program, withFlag(flag).arguments, isJvm);
  }

  /** Returns this program with one more JVM flag. */
  public Contestant withFlag(String flag) {
    List<String> flagged = new ArrayList<>(List.of(flag));
    flagged.addAll(arguments);
    return new Contestant(name, program, flagged, isJvm);
  }

  private static String classPath(Path benchmarks, String program, String libraries)
      throws IOException {
    return benchmarks.resolve(program + "/target/classes")
        + ":"
        + Files.readString(benchmarks.resolve(libraries + "/target/class-path")).strip();
  }

  /**
   * Returns {@code clients}, and etcd's client for Go if {@code peers/go/build} has built it.
   *
   * @param benchmark the first argument of that client
   */
  public static List<Contestant> withGo(Path benchmarks, String benchmark, Contestant... clients) {
    List<Contestant> all = new ArrayList<>(List.of(clients));
    Path program = benchmarks.resolve("peers/go/target/go-client");
    if (Files.isExecutable(program)) {
      all.add(new Contestant(GO, program, List.of(benchmark), false));
    }
    return all;
  }

  /**
   * Returns {@code clients}, and Rondo from another checkout if the environment variable {@code
   * RONDO_BEFORE} names one. Its benchmarks must have been built.
   *
   * @param mainClass as for {@link #built}
   */
  public static List<Contestant> withEarlierRondo(String mainClass, List<Contestant> clients)
      throws IOException {
    List<Contestant> all = new ArrayList<>(clients);
    Optional<Path> earlier = earlierBenchmarks();
    if (earlier.isPresent()) {
      all.add(built(earlier.get(), BEFORE, "rondo-and-stub", mainClass));
    }
    return all;
  }

  /**
   * As {@link #withEarlierRondo}, but only the library is from the other checkout, which may
   * therefore be older than the program.
   */
  public static List<Contestant> withEarlierLibrary(
      Path benchmarks, String mainClass, List<Contestant> clients) throws IOException {
    List<Contestant> all = new ArrayList<>(clients);
    Optional<Path> earlier = earlierBenchmarks();
    if (earlier.isPresent()) {
      String classPath =
          String.join(
              ":",
              benchmarks.resolve("harness/target/classes").toString(),
              benchmarks.resolve("rondo-and-stub/target/classes").toString(),
              classPath(earlier.get(), "rondo-and-stub", "rondo-and-stub"));
      all.add(java(BEFORE, ROOT + mainClass, classPath));
    }
    return all;
  }

  private static Optional<Path> earlierBenchmarks() {
    return Optional.ofNullable(System.getenv("RONDO_BEFORE"))
        .filter(checkout -> !checkout.isEmpty())
        .map(checkout -> Path.of(checkout, "benchmarks"));
  }

  /** Returns whether the name begins with {@code start}, in upper or lower case. */
  boolean isNamed(String start) {
    return name.regionMatches(/* ignoreCase= */ true, 0, start, 0, start.length());
  }

  /** Returns the command that starts the program. */
  List<String> command(List<String> jvmFlags) {
    List<String> command = new ArrayList<>();
    command.add(program.toString());
    if (isJvm) {
      command.addAll(jvmFlags);
    }
    command.addAll(arguments);
    return command;
  }
}
