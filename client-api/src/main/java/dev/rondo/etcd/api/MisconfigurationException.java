package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the client cannot connect to etcd because of a problem that waiting would not fix.
 * The call fails without waiting for its timeout, and was not sent.
 *
 * <p>The client throws this exception only if it has never reached any endpoint, and every endpoint
 * has such a problem. Examples are a wrong URL scheme, a server that is not etcd, a rejected
 * certificate, and a host name that does not exist.
 *
 * <p>The code is {@link Code#UNAVAILABLE} or {@link Code#NOT_ETCD}. The client keeps trying to
 * connect, so later calls succeed once the server, the certificate files or the DNS records have
 * been corrected.
 */
public final class MisconfigurationException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. {@code detail} becomes the exception's {@link #reason}. */
  public MisconfigurationException(Code code, Call call, String detail, @Nullable Throwable cause) {
    super(code, WriteOutcome.NOT_APPLIED, call, detail, cause);
  }
}
