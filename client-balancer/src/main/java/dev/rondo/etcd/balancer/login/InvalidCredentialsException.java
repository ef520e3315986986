package dev.rondo.etcd.balancer.login;

/** Thrown for credentials that cannot be used. The message shows no secret, so it may be logged. */
final class InvalidCredentialsException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  InvalidCredentialsException(String message) {
    super(message);
  }
}
