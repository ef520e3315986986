package dev.rondo.etcd.spring.test;

import dev.rondo.etcd.companion.CompanionCluster;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DirtiesContextTestExecutionListener;

/**
 * Repairs the companion cluster after each test method, so that injected faults do not affect the
 * next test.
 */
final class FaultReset extends AbstractTestExecutionListener {
  /**
   * Makes this listener run after {@code @DirtiesContext} has closed the context, so that a closed
   * cluster is not repaired. After a test, Spring calls the listeners in reverse order.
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
