package dev.rondo.etcd.spring.test;

import dev.rondo.etcd.companion.CompanionCluster;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DirtiesContextTestExecutionListener;

/** Ends the faults that a test has left in its cluster. */
final class FaultReset extends AbstractTestExecutionListener {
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
    test.getApplicationContext().getBean(CompanionStarter.BEAN, CompanionCluster.class).repair();
  }
}
