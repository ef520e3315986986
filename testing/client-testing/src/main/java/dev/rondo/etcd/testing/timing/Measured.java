package dev.rondo.etcd.testing.timing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a test that uses {@link Figure} or {@link Timed}. {@code .ci/full figures} runs these tests
 * one at a time, and only there are their times asserted. Their other assertions hold in every run.
 */
@Tag("measured")
@ExtendWith(Measured.RunningTests.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Measured {
  /** Counts the running tests that have the mark. */
  final class RunningTests implements BeforeEachCallback, AfterEachCallback {
    private static final AtomicInteger COUNT = new AtomicInteger();

    static boolean exist() {
      return COUNT.get() > 0;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      COUNT.incrementAndGet();
    }

    @Override
    public void afterEach(ExtensionContext context) {
      COUNT.decrementAndGet();
    }
  }
}
