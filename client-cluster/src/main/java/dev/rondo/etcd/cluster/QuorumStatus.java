package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.EtcdException;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of {@link ClusterClient#checkQuorum}.
 *
 * @param failure why no quorum was confirmed; empty if one was
 */
public record QuorumStatus(Optional<EtcdException> failure) {
  /** Checks the argument. */
  public QuorumStatus {
    Objects.requireNonNull(failure, "failure");
  }

  /**
   * Returns whether a majority of the members confirmed their leader during the check. If not, the
   * cluster may still have a quorum, but this client could not use it in time.
   */
  public boolean hasQuorum() {
    return failure.isEmpty();
  }
}
