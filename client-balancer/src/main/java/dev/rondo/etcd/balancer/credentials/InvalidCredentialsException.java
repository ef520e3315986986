package dev.rondo.etcd.balancer.credentials;

/**
 * Thrown if credentials are malformed or cannot be read. The message never contains a secret, so it
 * may be logged.
 */
final class InvalidCredentialsException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  InvalidCredentialsException(String message) {
    super(message);
  }
}
