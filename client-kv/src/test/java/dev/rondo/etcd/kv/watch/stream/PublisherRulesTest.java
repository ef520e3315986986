package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.testing.Slow;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.commons.support.ReflectionSupport;
import org.reactivestreams.tck.flow.support.PublisherVerificationRules;

/**
 * Runs the {@link PublisherRules} under JUnit, because the TCK is written for TestNG. The optional
 * rules must pass too. Only the TCK's placeholders for rules that it cannot test are skipped.
 */
@Slow
class PublisherRulesTest {
  @AutoClose private final PublisherRules rules = new PublisherRules();

  @TestFactory
  Stream<DynamicTest> thePublisherOfAWatchKeepsTheRulesOfReactiveStreams() {
    return Stream.of(PublisherVerificationRules.class.getMethods())
        .filter(rule -> !rule.getName().startsWith("untested_"))
        .sorted(Comparator.comparing(Method::getName))
        .map(rule -> DynamicTest.dynamicTest(rule.getName(), () -> verify(rule)));
  }

  private void verify(Method rule) throws Exception {
    rules.setUp();
    ReflectionSupport.invokeMethod(rule, rules);
  }
}
