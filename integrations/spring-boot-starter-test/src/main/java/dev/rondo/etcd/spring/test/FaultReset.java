package dev.rondo.etcd.spring.test;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import java.time.Duration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DirtiesContextTestExecutionListener;

/** Ends the faults that a test has left in its cluster. */
final class FaultReset extends AbstractTestExecutionListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * After a test, listeners run in reverse. So {@code @DirtiesContext} has closed its context by
   * then.
   */
  @Override
  public int getOrder() {
    return DirtiesContextTestExecutionListener.ORDER - 1;
  }

  @Override
  public void afterTestMethod(TestContext test) {
    if (!test.hasApplicationContext()
        || !test.getApplicationContext().containsBean(CompanionStarter.BEAN)) {
      return;
    }
    var cluster =
        test.getApplicationContext().getBean(CompanionStarter.BEAN, CompanionCluster.class);
    for (CompanionMember member : cluster.members()) {
      member.resume();
      member.heal();
      if (!member.isRunning()) {
        member.restart();
      }
    }
    cluster.awaitReady(TIMEOUT);
  }
}
