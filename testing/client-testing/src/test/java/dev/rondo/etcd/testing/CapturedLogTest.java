package dev.rondo.etcd.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;

class CapturedLogTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @ExtendWith(CapturedLog.class)
  static class Noisy {
    @Test
    void passes() {
      System.err.println("a warning");
    }

    @Test
    void fails() {
      System.err.println("a warning");
      throw new AssertionError("on purpose");
    }
  }

  private static void run(String test) {
    EngineTestKit.engine("junit-jupiter").selectors(selectMethod(Noisy.class, test)).execute();
  }

  @Test
  void printsNothingOfATestThatPasses() {
    run("passes");

    assertThat(log.text()).isEmpty();
  }

  @Test
  void printsAllOfATestThatFails() {
    run("fails");

    assertThat(log.text()).contains("a warning");
  }
}
