package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.CertificateFiles;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration of one member.
 *
 * @param clientUrl the URL on which it listens for clients
 * @param advertisedUrl the URL that it advertises to clients
 * @param peerUrl the URL on which it listens for other members
 * @param certificate its certificate for clients, if they use TLS
 * @param initialCluster all members at its first start, in the format of etcd's flag
 * @param isJoining whether it joins a running cluster
 * @param log the file for its output
 * @param namespace the network namespace in which it runs
 */
public record MemberConfig(
    String name,
    URI clientUrl,
    String advertisedUrl,
    URI peerUrl,
    Optional<CertificateFiles> certificate,
    String initialCluster,
    boolean isJoining,
    Path log,
    Optional<String> namespace) {
  InetSocketAddress peerAddress() {
    return new InetSocketAddress(peerUrl.getHost(), peerUrl.getPort());
  }
}
