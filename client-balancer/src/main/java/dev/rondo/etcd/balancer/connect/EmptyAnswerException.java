package dev.rondo.etcd.balancer.connect;

import java.net.UnknownHostException;

/** Thrown if DNS answers that a name exists, but has no address (NODATA). */
public final class EmptyAnswerException extends UnknownHostException {
  private static final long serialVersionUID = 1;

  public EmptyAnswerException(String host) {
    super("DNS has no address for " + host);
  }
}
