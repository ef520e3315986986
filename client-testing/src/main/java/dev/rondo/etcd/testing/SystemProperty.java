package dev.rondo.etcd.testing;

/** A system property that is set until this is closed. */
public record SystemProperty(String name) implements AutoCloseable {
  /** Sets a property that had no value. */
  public static SystemProperty set(String name, String value) {
    System.setProperty(name, value);
    return new SystemProperty(name);
  }

  @Override
  public void close() {
    System.clearProperty(name);
  }
}
