package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Configures and starts a cluster. Created by {@link EtcdBackend#cluster}. */
public final class EtcdClusterBuilder {
  private static final int ATTEMPTS = 3;

  private final Launcher launcher;
  private int members = 1;
  private Optional<Certificates> certificates = Optional.empty();
  private final Map<Integer, CertificateFiles> memberCertificates = new HashMap<>();
  private boolean clientAuth;
  private boolean proxied;
  private boolean partitionable;
  private Duration heartbeat = Duration.ofMillis(100);
  private Duration electionTimeout = Duration.ofSeconds(1);
  private OptionalLong quota = OptionalLong.empty();
  private final List<String> flags = new ArrayList<>();

  EtcdClusterBuilder(Launcher launcher) {
    this.launcher = launcher;
  }

  /** Sets the number of members, from 1 to 9. The default is 1. */
  public EtcdClusterBuilder members(int members) {
    if (members < 1 || members > 9) {
      throw new IllegalArgumentException("members must be 1 to 9, was " + members);
    }
    this.members = members;
    return this;
  }

  /**
   * Enables TLS for clients. Each member has its own address and certificate: 127.0.0.1 for member
   * 0, 127.0.0.2 for member 1, and so on. Members communicate with each other without TLS.
   */
  public EtcdClusterBuilder tls(Certificates certificates) {
    this.certificates = Optional.of(certificates);
    return this;
  }

  /**
   * Replaces the certificate of one member, for example with one for a wrong name; needs {@link
   * #tls}.
   */
  public EtcdClusterBuilder certificate(int member, CertificateFiles certificate) {
    memberCertificates.put(member, certificate);
    return this;
  }

  /** Refuses clients without a certificate from the CA; needs {@link #tls}. */
  public EtcdClusterBuilder clientAuth() {
    this.clientAuth = true;
    return this;
  }

  /** Connects clients to each member through a {@link dev.rondo.etcd.testing.TcpProxy}. */
  public EtcdClusterBuilder proxied() {
    this.proxied = true;
    return this;
  }

  /**
   * Allows links between members to fail, with {@link EtcdCluster#link} and {@link
   * EtcdMember#isolate}.
   *
   * <p>Each member of a real etcd then runs in its own network namespace. This requires Linux,
   * root, and the programs {@code ip} and {@code iptables}. Clients connect through proxies, as
   * with {@link #proxied}.
   */
  public EtcdClusterBuilder partitionable() {
    this.partitionable = true;
    return this;
  }

  /**
   * Sets the storage quota of each member in bytes. Above it, the member raises an alarm. The
   * default is etcd's 2 GiB.
   */
  public EtcdClusterBuilder quota(long bytes) {
    this.quota = OptionalLong.of(bytes);
    return this;
  }

  /**
   * Adds a command line flag of etcd, such as {@code --strict-reconfig-check=false}. All versions
   * run with pre-vote, unless {@code --pre-vote=false} is added.
   */
  public EtcdClusterBuilder flag(String flag) {
    flags.add(flag);
    return this;
  }

  /** Sets the interval between heartbeats of the leader. The default is 100 ms. */
  public EtcdClusterBuilder heartbeat(Duration heartbeat) {
    this.heartbeat = heartbeat;
    return this;
  }

  /**
   * Sets the election timeout: how long followers wait for a heartbeat before they start an
   * election. The default is 1 s.
   */
  public EtcdClusterBuilder electionTimeout(Duration electionTimeout) {
    this.electionTimeout = electionTimeout;
    return this;
  }

  /**
   * Starts the cluster, and returns once it is healthy.
   *
   * @throws IllegalStateException if it is not healthy within 30 seconds; the message contains the
   *     path of the logs, which are kept
   */
  public EtcdCluster start() {
    if (certificates.isEmpty() && (clientAuth || !memberCertificates.isEmpty())) {
      throw new IllegalStateException("certificates need tls(...)");
    }
    var settings =
        new ClusterSettings(
            launcher,
            members,
            certificates,
            memberCertificates,
            clientAuth,
            proxied || partitionable,
            partitionable,
            heartbeat,
            electionTimeout,
            quota,
            flags);
    for (int attempt = 1; ; attempt++) {
      var cluster = new EtcdCluster(settings);
      try {
        cluster.start();
        return cluster;
      } catch (RuntimeException e) {
        // Another process may have taken a port after it was checked and before etcd started.
        boolean again = attempt < ATTEMPTS && cluster.lacksPort();
        cluster.close(again);
        if (!again) {
          throw e;
        }
      }
    }
  }
}
