package io.etcd.jetcd.election;

/** Indicates that an election has no leader, because it has no candidate. */
public class NoLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NoLeaderException() {
    super("the election has no candidate; try again later, or use observe to wait for a leader");
  }
}
