package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import java.net.URI;
import java.util.List;

/**
 * A member of the cluster, as the other members know it.
 *
 * @param id the id of the member
 * @param name the name from its configuration; empty until it has started
 * @param peerUrls the URLs for other members. If {@link URI} refuses the zone of an IPv6 address,
 *     such as {@code br-0}, the brackets are escaped as {@code %5B} and {@code %5D}; {@link
 *     ClusterClient} accepts that form
 * @param clientUrls the URLs for clients, as the member advertises them, in the form that
 *     connections accept; empty until it has started
 * @param isLearner whether it is a learner, which does not vote
 */
public record Member(
    MemberId id, String name, List<URI> peerUrls, List<String> clientUrls, boolean isLearner) {
  /** Copies the lists. */
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /**
   * Returns whether the member has started since it was added. It publishes its name at the first
   * start.
   */
  public boolean isStarted() {
    return !name.isEmpty();
  }
}
