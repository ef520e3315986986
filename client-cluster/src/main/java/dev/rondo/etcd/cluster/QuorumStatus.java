package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.EtcdException;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of {@link ClusterClient#checkQuorum}: whether the cluster has a quorum, and if that
 * could not be confirmed, why not. Immutable.
 *
 * @param failure the error that prevented the client from confirming a quorum; empty if the cluster
 *     has a quorum
 */
public record QuorumStatus(Optional<EtcdException> failure) {
  /** Creates a status. {@code failure} may be empty, but must not be null. */
  public QuorumStatus {
    Objects.requireNonNull(failure, "failure");
  }

  /**
   * Returns whether a majority of the voting members confirmed their leader during the check. A
   * result of false does not prove that the cluster has lost its quorum: this client may only have
   * been unable to connect, authenticate or get a response in time. {@link #failure()} gives the
   * reason.
   */
  public boolean hasQuorum() {
    return failure.isEmpty();
  }
}
