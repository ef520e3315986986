package io.etcd.jetcd.election;

/** An election has no candidate. */
public class NoLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NoLeaderException() {
    super("the election has no candidate");
  }
}
