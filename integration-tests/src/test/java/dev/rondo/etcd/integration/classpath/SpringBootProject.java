package dev.rondo.etcd.integration.classpath;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.eclipse.aether.RepositoryException;

/**
 * A project with the POM of the page about Spring Boot. So it has the library versions that Spring
 * Boot manages, and none of the starter's optional libraries unless a test adds them.
 */
final class SpringBootProject {
  static final ManualPage PAGE = new ManualPage(Path.of("../docs/integrations/spring-boot.md"));
  static final String OLDEST = "4.0.10";
  static final String NEWEST = "4.2.0";

  private final Path folder;
  private final Path classes;
  private final String classPath;

  /** Resolves the project in {@code folder}, with further {@code <dependency>} elements. */
  SpringBootProject(Path folder, String boot, String dependencies)
      throws IOException, RepositoryException {
    this.folder = folder;
    this.classes = Files.createDirectories(folder.resolve("classes"));
    this.classPath = classes + File.pathSeparator + resolve(folder, boot, dependencies);
  }

  private static String resolve(Path folder, String boot, String dependencies)
      throws IOException, RepositoryException {
    String pom =
        PAGE.block("xml", "<project>")
            .replace(NEWEST, boot)
            .replace("</dependencies>", dependencies + "</dependencies>");
    try (ClassPaths classPaths = new ClassPaths()) {
      return classPaths.ofProject(Files.writeString(folder.resolve("pom.xml"), pom)).stream()
          .map(File::toString)
          .collect(joining(File.pathSeparator));
    }
  }

  /** Gives a page's dependencies the version of Spring Cloud that goes with Spring Boot's. */
  static String withCloudOf(String boot, String dependencies) {
    return boot.equals(OLDEST) ? dependencies.replace("5.1.0", "5.0.5") : dependencies;
  }

  /** Saves a page's properties, with {@code endpoint} in place of {@code localhost:2379}. */
  SpringBootProject configure(String properties, String endpoint) throws IOException {
    Files.writeString(
        classes.resolve("application.properties"), properties.replace("localhost:2379", endpoint));
    return this;
  }

  /** Compiles the classes of a page that have these names, in this order. */
  SpringBootProject compile(ManualPage page, String... names) throws IOException {
    for (String name : names) {
      compile(name, page.block("java", "class " + name + " "));
    }
    return this;
  }

  SpringBootProject compile(String name, String source) throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".java"), source);
    String[] arguments = {
      "-parameters", "-proc:none", "-cp", classPath, "-d", classes.toString(), file.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return this;
  }

  String classPath() {
    return classPath;
  }

  /** Starts a main class with its arguments. The caller ends the process. */
  Process start(String... mainAndArguments) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-cp", classPath));
    arguments.addAll(List.of(mainAndArguments));
    return JavaProgram.prepare(arguments)
        .redirectErrorStream(true)
        .redirectOutput(output().toFile())
        .start();
  }

  /** Returns the file with all that the process has printed. */
  Path output() {
    return folder.resolve("output");
  }
}
