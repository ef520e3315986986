package dev.rondo.etcd.testing.etcd;

import java.nio.file.Path;
import java.util.List;

/**
 * Runs an etcd and its tools. Each launcher that {@link java.util.ServiceLoader} finds is a back
 * end of every test run; see {@link EtcdBackend#all}.
 */
public interface Launcher {
  /** Returns the kind of the server, such as {@code etcd}, without its version. */
  String kind();

  /** Returns the version that the members report. */
  EtcdVersion version();

  /** Prepares a cluster. No process runs before the members are started. */
  ClusterRunner cluster(ClusterConfig plan);

  /**
   * Runs {@code etcdctl} and returns its output.
   *
   * @param files the files that the arguments refer to
   * @throws IllegalStateException if the command fails, with its error output
   */
  String etcdctl(List<String> arguments, List<Path> files);

  /**
   * Replaces the data of a member, which must not be running, with a snapshot.
   *
   * @param cluster the directory of its {@link ClusterConfig}
   * @param flags for {@code snapshot restore}, except for the data directory
   */
  default void restore(Path cluster, String member, Path snapshot, List<String> flags) {
    throw new IllegalStateException("snapshots can be restored with executables only");
  }
}
