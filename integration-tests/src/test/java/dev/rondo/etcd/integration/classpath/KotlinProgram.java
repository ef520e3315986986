package dev.rondo.etcd.integration.classpath;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Kotlin sources that have been compiled without warnings against the class path of the tests. */
public final class KotlinProgram {
  private static final String COMPILER = "org.jetbrains.kotlin:kotlin-compiler:2.1.21";
  private static final List<String> LIBRARIES =
      List.of(
          "org.jetbrains.kotlin:kotlin-stdlib:2.1.21",
          "org.jetbrains.kotlinx:kotlinx-coroutines-core-jvm:1.8.0",
          "org.jetbrains.kotlinx:kotlinx-coroutines-jdk9:1.8.0");

  private final String classPath;

  private KotlinProgram(String classPath) {
    this.classPath = classPath;
  }

  /** Returns all Kotlin samples of a page as one source file, with the imports first. */
  public static String sourceOf(ManualPage page) {
    return page.blocks("kotlin").stream()
        .flatMap(String::lines)
        .sorted(Comparator.comparing(line -> !line.startsWith("import ")))
        .collect(joining("\n", "", "\n"));
  }

  /** Compiles source files into {@code folder}. */
  public static KotlinProgram compile(Path folder, Path... sources) throws Exception {
    String classPath = resolve(LIBRARIES) + File.pathSeparator + ownClassPath();
    List<String> arguments =
        new ArrayList<>(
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
                folder.toString()));
    Stream.of(sources).map(Path::toString).forEach(arguments::add);
    ProgramResult result = JavaProgram.run(Duration.ofMinutes(5), List.of(), arguments);
    assertThat(result.code()).as("compiling the Kotlin samples:%n%s", result.output()).isZero();
    return new KotlinProgram(folder + File.pathSeparator + classPath);
  }

  /** Runs a main class on a new cluster, and returns the lines of its output. */
  public Stream<String> run(String mainClass) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      ProgramResult result =
          JavaProgram.run(List.of("-cp", classPath, mainClass, cluster.endpoints().get(0)));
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
