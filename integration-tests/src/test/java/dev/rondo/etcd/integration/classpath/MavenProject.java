package dev.rondo.etcd.integration.classpath;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import dev.rondo.etcd.integration.ProjectVersion;
import dev.rondo.etcd.testing.ManualPage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.eclipse.aether.RepositoryException;

/**
 * The POM of an application that uses jetcd, before or after the steps of {@code
 * docs/coming-from-jetcd.md}. The XML of the steps comes from the page.
 *
 * @param management the element {@code dependencyManagement}, or nothing
 * @param dependencies the content of the element of this name
 */
public record MavenProject(String management, String dependencies) {
  private static final Path PAGE = Path.of("../docs/coming-from-jetcd.md");

  /** Returns a project with dependencies that are given as {@code group:artifact:version}. */
  public static MavenProject of(List<String> libraries) {
    return new MavenProject(
        "", libraries.stream().map(MavenProject::dependency).collect(joining()));
  }

  private static String dependency(String library) {
    return ("<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
            + "</dependency>")
        .formatted(Splitter.on(':').splitToList(library).toArray());
  }

  /** Takes all steps of the page. Ours is declared last, where its versions count least. */
  public MavenProject overRondo() {
    return new MavenProject(
        management + step("<dependencyManagement>"), withoutJetcd() + step("<dependency>"));
  }

  /** Takes all steps of the page but the first. */
  MavenProject withoutBom() {
    String ours =
        step("<dependency>")
            .replace(
                "</dependency>", "<version>" + ProjectVersion.VALUE + "</version></dependency>");
    return new MavenProject(management, withoutJetcd() + ours);
  }

  private String withoutJetcd() {
    return dependencies
        .replaceAll(dependency("io.etcd:jetcd-core:[^<]+"), "")
        .replace("</dependency>", step("<exclusions>") + "</dependency>");
  }

  /** Adds the exclusion that the page has for a library, beside that of jetcd. */
  public MavenProject alsoExcluding(String artifact) {
    String exclusion = step("<exclusion>");
    if (!exclusion.contains(">" + artifact + "<")) {
      throw new IllegalStateException(PAGE + " does not exclude " + artifact);
    }
    return new MavenProject(
        management, dependencies.replace("</exclusions>", exclusion + "</exclusions>"));
  }

  private static String step(String start) {
    return new ManualPage(PAGE)
        .blocks("xml").stream()
            .map(String::strip)
            .filter(xml -> xml.startsWith(start))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(PAGE + " has no " + start));
  }

  /** Returns the jars that Maven selects. */
  public List<File> classPath() throws IOException, RepositoryException {
    return classPathOf(
        """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <groupId>example</groupId><artifactId>application</artifactId><version>1</version>
          %s
          <dependencies>%s</dependencies>
        </project>
        """
            .formatted(management, dependencies));
  }

  /** Returns the jars that Maven selects for the text of any POM. */
  public static List<File> classPathOf(String text) throws IOException, RepositoryException {
    Path pom = Files.createTempFile("pom", ".xml");
    try (ClassPaths classPaths = new ClassPaths()) {
      return classPaths.ofProject(Files.writeString(pom, text));
    } finally {
      Files.delete(pom);
    }
  }
}
