package dev.rondo.etcd.testing;

import org.jspecify.annotations.Nullable;

/** A system property that is set until this is closed. */
public record SystemProperty(String name, @Nullable String before) implements AutoCloseable {

  public static SystemProperty set(String name, String value) {
    return new SystemProperty(name, System.setProperty(name, value));
  }

  @Override
  public void close() {
    if (before == null) {
      System.clearProperty(name);
    } else {
      System.setProperty(name, before);
    }
  }
}
