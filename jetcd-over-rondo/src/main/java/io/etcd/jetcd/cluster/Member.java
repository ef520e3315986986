package io.etcd.jetcd.cluster;

import io.etcd.jetcd.support.Util;
import java.net.URI;
import java.util.List;

/** A member of the cluster. */
public class Member {
  private final io.etcd.jetcd.api.Member message;

  /** Wraps the protobuf message. */
  public Member(io.etcd.jetcd.api.Member message) {
    this.message = message;
  }

  /** Returns the member ID. */
  public long getId() {
    return message.getID();
  }

  /** Returns the member's name, which is empty until the member has started. */
  public String getName() {
    return message.getName();
  }

  /** Returns the URLs at which other members reach this member. */
  public List<URI> getPeerURIs() {
    return Util.toURIs(message.getPeerURLsList());
  }

  /**
   * Returns the URLs at which clients reach this member. The list is empty until the member has
   * started.
   */
  public List<URI> getClientURIs() {
    return Util.toURIs(message.getClientURLsList());
  }

  /** Returns whether the member is a learner, which receives the data but does not vote. */
  public boolean isLearner() {
    return message.getIsLearner();
  }
}
