package io.etcd.jetcd.election;

/** Indicates that {@code Election.proclaim} was called for a leadership that has already ended. */
public class NotLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NotLeaderException() {
    super("this leadership has ended; campaign again to become the leader");
  }
}
