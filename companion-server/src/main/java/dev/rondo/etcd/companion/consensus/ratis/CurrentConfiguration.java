package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.Configuration;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Converts the configuration of a server, once for each change. Safe for use by many threads. */
final class CurrentConfiguration {
  private record Converted(RaftConfiguration source, Configuration members, Quorums quorums) {}

  private final RaftServer.Division division;
  private volatile @Nullable Converted last;

  CurrentConfiguration(RaftServer.Division division) {
    this.division = division;
  }

  Configuration members() {
    return converted().members;
  }

  Quorums quorums() {
    return converted().quorums;
  }

  @SuppressWarnings("ReferenceEquality") // Ratis replaces the object with each change
  private Converted converted() {
    var source = division.getRaftConf();
    var known = last;
    if (known == null || known.source != source) {
      known = new Converted(source, PeerIds.configuration(source), Quorums.of(source));
      last = known;
    }
    return known;
  }
}
