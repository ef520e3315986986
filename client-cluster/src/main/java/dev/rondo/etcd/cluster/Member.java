package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import java.net.URI;
import java.util.List;

/**
 * One etcd server in a cluster, as it appears in the cluster's member list. Immutable.
 *
 * @param id the member ID
 * @param name the name that the member is configured with; empty until the member has started for
 *     the first time
 * @param peerUrls the URLs at which the other members reach this member. {@link URI} cannot parse
 *     some IPv6 zone IDs, such as {@code br-0}. In a URL with such a zone ID, the brackets around
 *     the address are escaped as {@code %5B} and {@code %5D}. You can pass the escaped URL to the
 *     methods of {@link ClusterClient} unchanged.
 * @param clientUrls the URLs that the member advertises to clients, as strings that you can use as
 *     the endpoints of a connection; empty until the member has started for the first time
 * @param isLearner whether the member is a learner, which replicates the data but does not vote
 */
public record Member(
    MemberId id, String name, List<URI> peerUrls, List<String> clientUrls, boolean isLearner) {
  /** Creates a member with immutable copies of the URL lists. */
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /**
   * Returns whether the member's server has started at least once since the member was added. This
   * does not tell you whether the server is running now. A member publishes its name when it first
   * starts, so this method checks that the {@link #name} is not empty.
   */
  public boolean isStarted() {
    return !name.isEmpty();
  }
}
