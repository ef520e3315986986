package dev.rondo.etcd.spring.connection;

/**
 * A property or an imported key cannot be used. The message names it. There is never a cause,
 * because the exceptions of binders and parsers quote values.
 */
public final class EtcdConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public EtcdConfigurationException(String message) {
    super(message);
  }
}
