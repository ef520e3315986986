package dev.rondo.etcd.integration.classpath;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code of the page about Kotlin with Kotlin's compiler, and runs it. */
class KotlinTest {
  private static final Path PAGE = Path.of("../docs/integrations/kotlin.md");
  private static final String COMPILER = "org.jetbrains.kotlin:kotlin-compiler:2.1.21";
  private static final List<String> LIBRARIES =
      List.of(
          "org.jetbrains.kotlin:kotlin-stdlib:2.1.21",
          "org.jetbrains.kotlinx:kotlinx-coroutines-core-jvm:1.8.0");

  /** The names of the page's table that its program does not use. */
  private static final String OTHER_NAMES =
      """
      fun number(bytes: Bytes): Long = bytes.decode(Codec.int64())
      fun young(key: String): Compare = Compare.version(key).hasRelation(Compare.Relation.LESS, 3)
      """;

  @TempDir private static Path folder;
  private static String classPath;

  @BeforeAll
  static void compileThePageWithoutWarnings() throws Exception {
    String program =
        new ManualPage(PAGE)
            .blocks("kotlin").stream()
                .flatMap(String::lines)
                .sorted(Comparator.comparing(line -> !line.startsWith("import ")))
                .collect(joining("\n", "", "\n"));
    classPath = resolve(LIBRARIES) + File.pathSeparator + ownClassPath();
    assertThat(program).doesNotContain("`", "*");

    compile(Files.writeString(folder.resolve("Shop.kt"), program + OTHER_NAMES));
  }

  @Test
  @CiOnly
  void theDocumentedKotlinCodeCompiles() {
    assertThat(folder.resolve("ShopKt.class")).as("the compiled code of %s", PAGE).exists();
  }

  @Test
  @FullRun.Programs
  void aCancelledCoroutineLeaksALockUnlessItUsesAwaitAndUse() throws Exception {
    assertThat(run("CancellationsKt"))
        .containsSubsequence(
            "await().use: 1 holders",
            "awaitAndUse: 0 holders",
            "awaitAndUse with an Optional: 0 holders",
            "cancelled while waiting: the next caller gets the lock",
            "10 handles were closed at their end",
            "10 handles were closed by a cancellation");
  }

  @Test
  @FullRun.Programs
  void theDocumentedKotlinProgramRuns() throws Exception {
    assertThat(run("ShopKt"))
        .containsSubsequence(
            "shop/state has 4 bytes",
            "shop/logo has 3 bytes",
            "shop/owner has 2 bytes",
            "shop/address has 20 bytes");
  }

  private static void compile(Path source) throws Exception {
    List<String> arguments =
        List.of(
            "-cp",
            resolve(List.of(COMPILER)),
            "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
            "-no-stdlib",
            "-no-reflect",
            "-Werror",
            "-jvm-target",
            "17",
            "-classpath",
            classPath,
            "-d",
            folder.toString(),
            source.toString(),
            "src/test/resources/kotlin/Cancellations.kt");
    ProgramResult result = JavaProgram.run(Duration.ofMinutes(5), List.of(), arguments);
    assertThat(result.code()).as("compiling %s:%n%s", PAGE, result.output()).isZero();
  }

  private static Stream<String> run(String program) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      String all = folder + File.pathSeparator + classPath;
      ProgramResult result =
          JavaProgram.run(List.of("-cp", all, program, cluster.endpoints().get(0)));
      assertThat(result.code()).as(result.output()).isZero();
      return result.output().lines();
    }
  }

  /** Leaves out folders that do not exist, because the compiler warns about them. */
  private static String ownClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> Files.exists(Path.of(entry)))
        .collect(joining(File.pathSeparator));
  }

  private static String resolve(List<String> libraries) throws Exception {
    return MavenProject.of(libraries).classPath().stream()
        .map(File::toString)
        .collect(joining(File.pathSeparator));
  }
}
