package dev.rondo.etcd.integration;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Marks tests that have no brief form. They are skipped without {@code -Plong}. */
@ExtendWith(FullRun.Condition.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface FullRun {

  /** JUnit evaluates only one {@code EnabledIf} of a test, and {@link QuietMachine} has one. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return Lengths.areFull()
          ? ConditionEvaluationResult.enabled("a full run")
          : ConditionEvaluationResult.disabled("needs a full run (mvn verify -Pci -Plong)");
    }
  }
}
