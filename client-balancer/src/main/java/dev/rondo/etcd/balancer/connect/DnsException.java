package dev.rondo.etcd.balancer.connect;

/** Thrown if a DNS query has failed. */
public final class DnsException extends Exception {
  private static final long serialVersionUID = 1;

  public DnsException(String message) {
    super(message);
  }
}
