package dev.rondo.etcd.spring.connection;

/**
 * Thrown if a property or an imported etcd key is invalid. The message says which property or key
 * it is. This exception never has a cause, because the exceptions from binders and parsers quote
 * values, which may be secrets.
 */
public final class EtcdConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public EtcdConfigurationException(String message) {
    super(message);
  }
}
