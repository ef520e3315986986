package dev.rondo.etcd.testing.etcd;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates the command line flags of a real etcd, except for its data directory. */
final class EtcdFlags {
  private EtcdFlags() {}

  static List<String> of(EtcdVersion version, ClusterConfig cluster, MemberConfig member) {
    var flags = new ArrayList<String>();
    flags.add("--name=" + member.name());
    flags.add("--listen-client-urls=" + member.clientUrl());
    flags.add("--advertise-client-urls=" + member.advertisedUrl());
    flags.add("--listen-peer-urls=" + member.peerUrl());
    flags.add("--initial-advertise-peer-urls=" + member.peerUrl());
    flags.add("--initial-cluster=" + member.initialCluster());
    flags.add("--initial-cluster-state=" + (member.isJoining() ? "existing" : "new"));
    flags.add("--initial-cluster-token=" + cluster.folder().getFileName());
    flags.add("--heartbeat-interval=" + cluster.heartbeat().toMillis());
    flags.add("--election-timeout=" + cluster.electionTimeout().toMillis());
    // The default since 3.5. Without it, a member that lags can hold up an election for any time.
    flags.add("--pre-vote=true");
    flags.add("--logger=zap");
    if (version.isAtLeast(3, 5)) {
      flags.add("--unsafe-no-fsync");
    }
    member
        .certificate()
        .ifPresent(
            own -> {
              flags.add("--cert-file=" + own.certificate());
              flags.add("--key-file=" + own.key());
            });
    cluster
        .clientCa()
        .ifPresent(
            ca -> {
              flags.add("--client-cert-auth");
              flags.add("--trusted-ca-file=" + ca);
            });
    cluster.quota().ifPresent(bytes -> flags.add("--quota-backend-bytes=" + bytes));
    cluster.flags().forEach(flag -> flags.add(named(flag, version)));
    return flags;
  }

  /**
   * Returns the flag without its prefix {@code experimental-} since 3.6, which no longer has it.
   */
  private static String named(String flag, EtcdVersion version) {
    return version.isAtLeast(3, 6) ? flag.replaceFirst("^--experimental-", "--") : flag;
  }

  /** Returns the files that the flags refer to. */
  static List<Path> files(ClusterConfig cluster, MemberConfig member) {
    var files = new ArrayList<Path>();
    member.certificate().ifPresent(own -> files.addAll(List.of(own.certificate(), own.key())));
    cluster.clientCa().ifPresent(files::add);
    return files;
  }
}
