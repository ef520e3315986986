package io.etcd.jetcd;

/** A response of etcd. */
public interface Response {
  /** Returns who has responded, and at which revision. */
  Header getHeader();

  /** The header of a response. */
  interface Header {
    /** Returns the id of the cluster. */
    long getClusterId();

    /** Returns the id of the member that has responded. */
    long getMemberId();

    /** Returns the revision of the store. */
    long getRevision();

    /** Returns the term of the leader. */
    long getRaftTerm();
  }
}
