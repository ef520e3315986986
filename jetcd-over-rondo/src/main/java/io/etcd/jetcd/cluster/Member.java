package io.etcd.jetcd.cluster;

import io.etcd.jetcd.support.Util;
import java.net.URI;
import java.util.List;

/** A member of the cluster. */
public class Member {
  private final io.etcd.jetcd.api.Member message;

  /** Wraps a message. */
  public Member(io.etcd.jetcd.api.Member message) {
    this.message = message;
  }

  /** Returns the id. */
  public long getId() {
    return message.getID();
  }

  /** Returns the name; empty until the member has started. */
  public String getName() {
    return message.getName();
  }

  /** Returns where other members reach it. */
  public List<URI> getPeerURIs() {
    return Util.toURIs(message.getPeerURLsList());
  }

  /** Returns where clients reach it; empty until the member has started. */
  public List<URI> getClientURIs() {
    return Util.toURIs(message.getClientURLsList());
  }

  /** Returns whether the member has no vote. */
  public boolean isLearner() {
    return message.getIsLearner();
  }
}
