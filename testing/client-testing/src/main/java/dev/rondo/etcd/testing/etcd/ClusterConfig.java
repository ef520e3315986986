package dev.rondo.etcd.testing.etcd;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The configuration that all members of a cluster share.
 *
 * @param folder the directory for data and files; its name is unique for each cluster
 * @param members the initial number of members
 * @param clientCa the CA that must have signed the certificates of clients; empty if they need none
 * @param quota the storage quota of each member in bytes; empty for its default
 * @param flags additional flags of etcd
 */
public record ClusterConfig(
    Path folder,
    int members,
    Optional<Path> clientCa,
    boolean partitionable,
    Duration heartbeat,
    Duration electionTimeout,
    OptionalLong quota,
    List<String> flags) {
  public ClusterConfig {
    flags = List.copyOf(flags);
  }
}
