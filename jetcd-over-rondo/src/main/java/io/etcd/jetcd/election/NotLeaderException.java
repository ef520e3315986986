package io.etcd.jetcd.election;

/** A former leader has tried to proclaim. */
public class NotLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NotLeaderException() {
    super("this leadership has ended");
  }
}
