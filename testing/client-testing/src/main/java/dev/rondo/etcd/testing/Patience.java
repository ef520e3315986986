package dev.rondo.etcd.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * How long tests wait for what must happen eventually. It is also the limit of each {@code
 * await()}.
 */
public final class Patience {
  /**
   * Enough for a busy machine, and well below the minute after which unused slots expire and idle
   * connections are probed: those must not pass for what a test waits for.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The same, for the timeout of a socket. */
  public static final int PATIENCE_MILLIS = (int) PATIENCE.toMillis();

  private Patience() {}

  /** Sets the limit before the first test. JUnit finds it as a service. */
  public static final class AsDefaultWait implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
      Awaitility.setDefaultTimeout(PATIENCE);
      // A delay would hide that a condition holds before the state that the test needs.
      Awaitility.setDefaultPollDelay(Duration.ZERO);
      Awaitility.setDefaultPollInterval(Duration.ofMillis(50));
    }
  }
}
