package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown before the timeout of a call if the client has never reached an endpoint, and all of them
 * fail for a reason that waiting does not mend: the wrong scheme, a server that is not etcd, a
 * certificate that is refused, or a host name that does not exist. The call was not sent.
 *
 * <p>The code is {@link Code#UNAVAILABLE} or {@link Code#NOT_ETCD}. The client keeps trying to
 * connect, so later calls succeed once the server, the certificate files or DNS are corrected.
 */
public final class MisconfigurationException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception; see {@link EtcdException}. */
  public MisconfigurationException(Code code, Call call, String detail, @Nullable Throwable cause) {
    super(code, WriteOutcome.NOT_APPLIED, call, detail, cause);
  }
}
