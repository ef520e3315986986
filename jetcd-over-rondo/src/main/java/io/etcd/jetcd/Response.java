package io.etcd.jetcd;

/** A response from etcd. */
public interface Response {
  /** Returns the header, which tells which member responded, and at which revision. */
  Header getHeader();

  /** The metadata that etcd sends with each response. */
  interface Header {
    /** Returns the cluster ID. */
    long getClusterId();

    /** Returns the ID of the member that sent the response. */
    long getMemberId();

    /** Returns the store's revision when the member handled the request. */
    long getRevision();

    /** Returns the Raft term when the member handled the request. */
    long getRaftTerm();
  }
}
