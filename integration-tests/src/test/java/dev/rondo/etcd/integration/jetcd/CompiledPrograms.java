package dev.rondo.etcd.integration.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.classpath.JetcdJars;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.eclipse.aether.RepositoryException;

/** Programs that were compiled against jetcd itself. */
public record CompiledPrograms(Path classes) {
  private static final Path SOURCES = Path.of("src/test/java");

  /** For its proxy, which needs no library. */
  private static final File TESTING = new File("../testing/client-testing/target/classes");

  public static CompiledPrograms of(Class<?> program, Path folder) throws RepositoryException {
    return of(
        SOURCES.resolve(program.getName().replace('.', '/') + ".java"), JetcdJars.VERSION, folder);
  }

  static CompiledPrograms of(Path source, String version, Path folder) throws RepositoryException {
    CompiledPrograms compiled = new CompiledPrograms(folder);
    compile(source, SOURCES, compiled.classPath(JetcdJars.original(version)), folder);
    return compiled;
  }

  /** Compiles {@code source}, and what it needs of {@code sources}, into {@code folder}. */
  public static void compile(Path source, Path sources, String classPath, Path folder) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                errors,
                "-proc:none",
                "-encoding",
                "UTF-8",
                "--class-path=" + classPath,
                "--source-path=" + sources,
                "-d",
                folder.toString(),
                source.toString());
    assertThat(code).as(errors.toString(UTF_8)).isZero();
  }

  /** Returns the arguments of {@code java} that run a program on {@code jars}. */
  public List<String> command(List<File> jars, String program, List<String> arguments) {
    return Stream.concat(Stream.of("-cp", classPath(jars), program), arguments.stream()).toList();
  }

  private String classPath(List<File> jars) {
    return Stream.concat(jars.stream(), Stream.of(classes.toFile(), TESTING))
        .map(File::getPath)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
