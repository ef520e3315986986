package dev.rondo.etcd.integration.classpath;

import com.google.common.base.Splitter;
import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import eu.maveniverse.maven.mima.context.Runtimes;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.aether.DefaultRepositorySystemSession;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.graph.DependencyNode;
import org.eclipse.aether.resolution.ArtifactDescriptorRequest;
import org.eclipse.aether.resolution.ArtifactDescriptorResult;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.util.graph.manager.DependencyManagerUtils;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;
import org.eclipse.aether.util.version.GenericVersionScheme;
import org.eclipse.aether.version.InvalidVersionSpecificationException;
import org.eclipse.aether.version.VersionScheme;

/**
 * Resolves the class paths of applications as Maven and Gradle do. Artifacts of this project come
 * from this build, all others from the user's Maven repositories.
 */
final class ClassPaths implements AutoCloseable {
  private static final Splitter PARTS = Splitter.on(':');
  private static final VersionScheme VERSIONS = new GenericVersionScheme();

  private final Context maven;

  ClassPaths() {
    maven =
        Runtimes.INSTANCE
            .getRuntime()
            .create(ContextOverrides.create().withUserSettings(true).build());
  }

  /**
   * Returns the class path of {@code host} together with artifacts of this project.
   *
   * @param ours artifact ids, such as {@code rondo-client}
   */
  List<File> of(HostApplication host, List<String> ours, Resolution resolution)
      throws RepositoryException {
    Map<String, Dependency> managed = managed(host);
    List<Dependency> wanted = new ArrayList<>();
    for (String dependency : host.dependencies()) {
      wanted.add(dependency(dependency, managed));
    }
    int place = resolution == Resolution.MAVEN_LAST ? wanted.size() : 0;
    wanted.addAll(place, ours.stream().map(ThisBuild::dependency).toList());
    if (resolution == Resolution.GRADLE) {
      raise(managed, wanted);
      wanted.replaceAll(dependency -> managed.getOrDefault(name(dependency), dependency));
    }
    return resolve(wanted, managed);
  }

  /** Returns the class path of one library, given as {@code group:artifact:version}. */
  List<File> of(String library) throws RepositoryException {
    return resolve(List.of(dependency(library, Map.of())), Map.of());
  }

  /** Returns the class path that Maven gives to the project that {@code pom} describes. */
  List<File> ofProject(Path pom) throws RepositoryException {
    ArtifactDescriptorResult project =
        maven
            .repositorySystem()
            .readArtifactDescriptor(
                session()
                    .setWorkspaceReader(new ThisBuild(pom))
                    .setCache(null) // all projects have the same name
                    .setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false)),
                new ArtifactDescriptorRequest(
                    ThisBuild.APPLICATION, maven.remoteRepositories(), null));
    Map<String, Dependency> managed = new LinkedHashMap<>();
    project.getManagedDependencies().forEach(each -> managed.putIfAbsent(name(each), each));
    return resolve(project.getDependencies(), managed);
  }

  private List<File> resolve(List<Dependency> wanted, Map<String, Dependency> managed)
      throws RepositoryException {
    List<File> files = new ArrayList<>();
    for (ArtifactResult found :
        maven
            .repositorySystem()
            .resolveDependencies(session(), new DependencyRequest(request(wanted, managed), null))
            .getArtifactResults()) {
      files.add(found.getArtifact().getFile());
    }
    return files;
  }

  private DefaultRepositorySystemSession session() {
    return new DefaultRepositorySystemSession(maven.repositorySystemSession())
        .setWorkspaceReader(new ThisBuild(null));
  }

  private CollectRequest request(List<Dependency> wanted, Map<String, Dependency> managed) {
    return new CollectRequest(wanted, List.copyOf(managed.values()), maven.remoteRepositories());
  }

  /**
   * Returns the managed dependencies of all BOMs. If several BOMs manage the same artifact, the
   * first one wins.
   */
  private Map<String, Dependency> managed(HostApplication host) throws RepositoryException {
    Map<String, Dependency> managed = new LinkedHashMap<>();
    for (String bom : host.boms()) {
      List<String> parts = PARTS.splitToList(bom);
      var request =
          new ArtifactDescriptorRequest(
              new DefaultArtifact(parts.get(0), parts.get(1), "pom", parts.get(2)),
              maven.remoteRepositories(),
              null);
      maven
          .repositorySystem()
          .readArtifactDescriptor(session(), request)
          .getManagedDependencies()
          .forEach(dependency -> managed.putIfAbsent(name(dependency), dependency));
    }
    return managed;
  }

  private static Dependency dependency(String wanted, Map<String, Dependency> managed) {
    List<String> parts = PARTS.splitToList(wanted);
    Artifact artifact =
        parts.size() >= 3
            ? new DefaultArtifact(wanted)
            : managed.get(parts.get(0) + ":" + parts.get(1) + ":jar:").getArtifact();
    return new Dependency(artifact, "compile");
  }

  private static String name(Dependency dependency) {
    Artifact artifact = dependency.getArtifact();
    return String.join(
        ":",
        artifact.getGroupId(),
        artifact.getArtifactId(),
        artifact.getExtension(),
        artifact.getClassifier());
  }

  /** Raises each version to the highest that any dependency requests, as Gradle does. */
  private void raise(Map<String, Dependency> managed, List<Dependency> wanted)
      throws RepositoryException {
    DefaultRepositorySystemSession session = session();
    session.setConfigProperty(DependencyManagerUtils.CONFIG_PROP_VERBOSE, true);
    // keeps all requested versions instead of only the selected ones
    session.setDependencyGraphTransformer(null);
    boolean isRaised = true;
    while (isRaised) {
      DependencyNode root =
          maven.repositorySystem().collectDependencies(session, request(wanted, managed)).getRoot();
      isRaised = raise(managed, root, new HashSet<>());
    }
  }

  private static boolean raise(
      Map<String, Dependency> managed, DependencyNode node, Set<DependencyNode> seen)
      throws InvalidVersionSpecificationException {
    boolean isRaised = false;
    for (DependencyNode child : node.getChildren()) {
      if (!seen.add(child)) {
        continue;
      }
      Dependency asked = child.getDependency();
      String before = DependencyManagerUtils.getPremanagedVersion(child);
      String version = before == null ? asked.getArtifact().getVersion() : before;
      Dependency highest = managed.get(name(asked));
      if (highest == null
          || VERSIONS
                  .parseVersion(version)
                  .compareTo(VERSIONS.parseVersion(highest.getArtifact().getVersion()))
              > 0) {
        managed.put(
            name(asked), new Dependency(asked.getArtifact().setVersion(version), "compile"));
        isRaised = true;
      }
      isRaised |= raise(managed, child, seen);
    }
    return isRaised;
  }

  @Override
  public void close() {
    maven.close();
  }
}
