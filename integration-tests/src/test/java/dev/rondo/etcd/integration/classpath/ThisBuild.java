package dev.rondo.etcd.integration.classpath;

import dev.rondo.etcd.integration.ProjectVersion;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.repository.WorkspaceReader;
import org.eclipse.aether.repository.WorkspaceRepository;
import org.jspecify.annotations.Nullable;

/** Finds the artifacts of this build in its directories. */
final class ThisBuild implements WorkspaceReader {
  /** The name under which the POM of an application is found. */
  static final Artifact APPLICATION = new DefaultArtifact("example:application:pom:1");

  private static final String GROUP = "dev.rondo";
  private static final String VERSION = ProjectVersion.VALUE;
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private final WorkspaceRepository repository = new WorkspaceRepository("this build");
  private final @Nullable Path application;

  ThisBuild(@Nullable Path application) {
    this.application = application;
  }

  static Dependency dependency(String artifactId) {
    return new Dependency(new DefaultArtifact(GROUP, artifactId, "jar", VERSION), "compile");
  }

  @Override
  public WorkspaceRepository getRepository() {
    return repository;
  }

  @Override
  public @Nullable File findArtifact(Artifact artifact) {
    if (application != null && artifact.toString().equals(APPLICATION.toString())) {
      return application.toFile();
    }
    if (!artifact.getGroupId().equals(GROUP)) {
      return null;
    }
    String name = artifact.getArtifactId().replaceFirst("^rondo-", "");
    Path folder = name.equals("root") ? ROOT : folderOf(name);
    Path file =
        artifact.getExtension().equals("pom")
            ? pom(folder)
            : folder.resolve("target/" + artifact.getArtifactId() + "-" + VERSION + ".jar");
    if (!Files.isRegularFile(file)) {
      throw new IllegalStateException(file + " is missing: run mvn verify, or mvn package before");
    }
    return file.toFile();
  }

  private static Path folderOf(String module) {
    return Stream.of("integrations", "packaging", "testing")
        .map(group -> ROOT.resolve(group).resolve(module))
        .filter(Files::isDirectory)
        .findFirst()
        .orElse(ROOT.resolve(module));
  }

  /**
   * Returns the reduced POM of a shaded jar, which no longer lists the libraries inside the jar.
   */
  private static Path pom(Path folder) {
    Path reduced = folder.resolve("dependency-reduced-pom.xml");
    return Files.isRegularFile(reduced) ? reduced : folder.resolve("pom.xml");
  }

  @Override
  public List<String> findVersions(Artifact artifact) {
    return artifact.getGroupId().equals(GROUP) ? List.of(VERSION) : List.of();
  }
}
