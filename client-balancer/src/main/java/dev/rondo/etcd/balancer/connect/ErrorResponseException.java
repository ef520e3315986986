package dev.rondo.etcd.balancer.connect;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.UnknownHostException;

/**
 * Thrown if a lookup has found no address, and a DNS server has answered one of its queries with an
 * error such as SERVFAIL. The host may then still have its addresses.
 */
final class ErrorResponseException extends UnknownHostException {
  private static final long serialVersionUID = 1;

  private final String reason;

  ErrorResponseException(String host, DnsResponseCode code) {
    super(host + ": the DNS server answered " + code);
    this.reason = "the DNS server answered " + code;
  }

  /** Returns the message without the host. */
  String reason() {
    return reason;
  }
}
