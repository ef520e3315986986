package dev.rondo.etcd.examples.recipes;

import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Drops what the recipes print during a test. */
final class SilencedOutput implements BeforeEachCallback, AfterEachCallback {
  private final PrintStream console = System.out;

  @Override
  public void beforeEach(ExtensionContext context) {
    System.setOut(new PrintStream(OutputStream.nullOutputStream()));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    System.setOut(console);
  }
}
