package dev.rondo.etcd.integration;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.etcd.ClusterConfig;
import dev.rondo.etcd.testing.etcd.ClusterRunner;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.testing.etcd.Etcdctl;
import dev.rondo.etcd.testing.etcd.Launcher;
import java.nio.file.Path;
import java.util.List;

/** Runs the companion server in the JVM of the tests. */
public final class CompanionLauncher implements Launcher {
  static final String LAX_RECONFIGURATION = "--strict-reconfig-check=false";
  static final String PROGRESS_INTERVAL = "--experimental-watch-progress-notify-interval=";
  static final String SNAPSHOT_COUNT = "--snapshot-count=";
  static final String TOKEN_TTL = "--auth-token-ttl=";

  /** The beginnings of the known flags. The POM sets the cost of the companion's hashes. */
  private static final List<String> KNOWN =
      List.of(LAX_RECONFIGURATION, PROGRESS_INTERVAL, SNAPSHOT_COUNT, TOKEN_TTL, "--bcrypt-cost=");

  @Override
  public String kind() {
    return "companion";
  }

  @Override
  public EtcdVersion version() {
    return EtcdVersion.parse("etcd Version: " + CompanionCluster.ETCD_VERSION);
  }

  @Override
  public ClusterRunner cluster(ClusterConfig plan) {
    if (!plan.flags().stream().allMatch(CompanionLauncher::isKnown)) {
      throw new IllegalStateException(
          "the companion has no flags but " + KNOWN + ", were " + plan.flags());
    }
    return new CompanionRunner(plan);
  }

  private static boolean isKnown(String flag) {
    return KNOWN.stream().anyMatch(flag::startsWith);
  }

  @Override
  public String etcdctl(List<String> arguments, List<Path> files) {
    return Etcdctl.onPath().run(arguments);
  }
}
