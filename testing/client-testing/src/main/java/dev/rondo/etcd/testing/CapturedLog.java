package dev.rondo.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Captures standard error during a test that reads the log. */
public final class CapturedLog implements BeforeEachCallback, AfterEachCallback {
  private final ByteArrayOutputStream captured = new ByteArrayOutputStream();
  private PrintStream console = System.err;

  @Override
  public void beforeEach(ExtensionContext context) {
    Logger.getLogger("").getHandlers(); // on first use, the handlers keep the current stream
    captured.reset();
    console = System.err;
    System.setErr(new PrintStream(captured, true, UTF_8));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    System.setErr(console);
    console.print(text());
  }

  /** Returns the log since the test began. */
  public String text() {
    return captured.toString(UTF_8);
  }
}
