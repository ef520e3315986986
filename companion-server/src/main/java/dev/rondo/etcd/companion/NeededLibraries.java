package dev.rondo.etcd.companion;

import static java.util.stream.Collectors.joining;

import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains a start that fails because the application has other versions of libraries. It reads
 * versions from the names of jars, and only after a failure, so it refuses nothing that works.
 */
final class NeededLibraries {
  private static final String REMEDY =
      "Import dev.rondo:rondo-libraries-bom before other BOMs, and remove any explicit versions of"
          + " these libraries from your build. If your application needs those versions, run the"
          + " companion as a standalone program";

  /** The innermost jar: some launchers keep jars inside of jars. */
  private static final Pattern JAR =
      Pattern.compile(
          ".*/([^/]*(?:ratis|grpc|netty|protobuf)-[a-z0-9-]+?-(\\d{1,9}(?:\\.\\d{1,9})+)[^/]*\\.jar)!?/.*");

  private static final List<Need> NEEDS =
      List.of(
          new Need(
              "Apache Ratis",
              "3.3.0",
              /* mayBeNewer= */ false,
              List.of(
                  "org/apache/ratis/server/impl/RaftServerImpl",
                  "org/apache/ratis/server/RaftServer",
                  "org/apache/ratis/client/RaftClient",
                  "org/apache/ratis/util/TimeDuration",
                  "org/apache/ratis/proto/RaftProtos")),
          new Need(
              "gRPC",
              "1.68.1",
              /* mayBeNewer= */ true,
              List.of(
                  "io/grpc/Server",
                  "io/grpc/internal/GrpcUtil",
                  "io/grpc/netty/NettyServerBuilder",
                  "io/grpc/protobuf/ProtoUtils",
                  "io/grpc/stub/ServerCalls",
                  "io/grpc/health/v1/HealthGrpc")),
          new Need(
              "Netty",
              "4.1.110",
              /* mayBeNewer= */ true,
              List.of(
                  "io/netty/util/AttributeKey",
                  "io/netty/buffer/ByteBuf",
                  "io/netty/channel/Channel",
                  "io/netty/handler/ssl/SslContext",
                  "io/netty/handler/codec/http2/Http2Headers")),
          new Need(
              "protobuf",
              "3.25.5",
              /* mayBeNewer= */ true,
              List.of("com/google/protobuf/ByteString")));

  private record VersionedJar(String name, String version) {}

  /**
   * A library in the version that the companion needs.
   *
   * @param classes one of each jar, which other versions have too
   */
  private record Need(String library, String version, boolean mayBeNewer, List<String> classes) {
    Optional<String> problem() {
      var jars = classes.stream().flatMap(NeededLibraries::jarOf).distinct().toList();
      var names = jars.stream().map(VersionedJar::name).collect(joining(", "));
      if (!jars.stream().allMatch(this::fits)) {
        return Optional.of("it needs " + describe() + ", but found " + names);
      }
      return jars.stream().map(VersionedJar::version).distinct().count() > 1
          ? Optional.of("it needs one version of " + library + ", but found " + names)
          : Optional.empty();
    }

    private boolean fits(VersionedJar jar) {
      int order = Arrays.compare(numbers(jar.version()), numbers(version));
      return order == 0 || (order > 0 && mayBeNewer);
    }

    String describe() {
      return library + " " + version + (mayBeNewer ? " or newer" : "");
    }
  }

  private NeededLibraries() {}

  /**
   * Throws the {@link LinkageError} that a mixed Netty would throw only at the first connection.
   */
  static void tryNetty() {
    var unused = new DefaultHttp2HeadersDecoder();
  }

  /** Ratis has its own copy of protobuf, which would fail only on its threads. */
  @SuppressWarnings("UnusedException") // explain would take that cause for a wrong version
  static void requireUnsafe() {
    try {
      Class.forName("org.apache.ratis.thirdparty.com.google.protobuf.UnsafeUtil");
    } catch (ClassNotFoundException e) {
      // another version of Ratis, which is explained if it fails
    } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
      throw new IllegalStateException(
          "the companion needs sun.misc.Unsafe: start the JVM with"
              + " --sun-misc-unsafe-memory-access=allow. The error was "
              + e);
    }
  }

  /** Returns an explanation if a library has caused {@code failure}. */
  static Optional<IllegalStateException> explain(Throwable failure) {
    var error = linkageFailure(failure);
    if (error == null) {
      return Optional.empty();
    }
    var problems = NEEDS.stream().flatMap(need -> need.problem().stream()).collect(joining("; "));
    if (problems.isEmpty()) { // a merged jar has lost the versions
      problems = NEEDS.stream().map(Need::describe).collect(joining(", ", "it needs ", ""));
    }
    return Optional.of(
        new IllegalStateException(
            "the companion cannot run with these libraries: %s. %s. The error was %s"
                .formatted(problems, REMEDY, error),
            failure));
  }

  /** Returns the innermost cause that is about a class, method or field. */
  private static @Nullable Throwable linkageFailure(Throwable failure) {
    Throwable found = null;
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LinkageError
          || cause instanceof NoSuchFieldException
          || cause instanceof NoSuchMethodException
          || cause instanceof ClassNotFoundException) {
        found = cause;
      }
    }
    return found;
  }

  private static Stream<VersionedJar> jarOf(String className) {
    var file = NeededLibraries.class.getResource("/" + className + ".class");
    var jar = JAR.matcher(String.valueOf(file));
    return jar.matches() ? Stream.of(new VersionedJar(jar.group(1), jar.group(2))) : Stream.empty();
  }

  private static int[] numbers(String version) {
    return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
