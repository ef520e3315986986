package dev.rondo.etcd.integration.classpath;

import java.io.File;
import java.util.List;
import org.eclipse.aether.RepositoryException;

/** The class paths of programs written for jetcd. */
public final class JetcdJars {
  /** The version whose place {@code jetcd-over-rondo} takes. */
  public static final String VERSION = "0.8.7";

  private JetcdJars() {}

  /** Returns jetcd with its libraries. */
  public static List<File> original(String version) throws RepositoryException {
    try (ClassPaths classPaths = new ClassPaths()) {
      return classPaths.of("io.etcd:jetcd-core:" + version);
    }
  }

  /** Returns {@code jetcd-over-rondo} with its libraries. */
  public static List<File> overRondo() throws RepositoryException {
    try (ClassPaths classPaths = new ClassPaths()) {
      return classPaths.of(
          HostApplication.NOTHING_ELSE, List.of("jetcd-over-rondo"), Resolution.MAVEN_FIRST);
    }
  }
}
