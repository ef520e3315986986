package dev.rondo.etcd.balancer.connect;

/** The failure of a DNS query. */
public final class DnsException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DnsException(String message) {
    super(message);
  }
}
