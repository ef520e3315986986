package dev.rondo.etcd.integration.differential;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.Lengths;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;

/**
 * Runs random programs on the companion and on each etcd of this run.
 *
 * <p>Brief runs always use the same programs, long runs use new ones. Programs that once found a
 * difference are tests in {@link NamedProgramsTest}.
 */
@AddLifecycleHook(DifferentialTest.SkippedWithoutEtcd.class)
@Tag("scenarios") // jqwik does not read the annotations of FullRun
class DifferentialTest {
  private static final String SEED = "42";
  private static final Contest ALONE = new Contest(1);
  private static final Contest TOGETHER = new Contest(3);

  @AfterContainer
  static void close() {
    ALONE.close();
    TOGETHER.close();
  }

  @Property(edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  @AddLifecycleHook(ManyTries.class)
  void aSingleMemberAnswersAsEtcdDoes(@ForAll("programsForOne") Program program) {
    ALONE.run(program);
  }

  @Provide
  Arbitrary<Program> programsForOne() {
    return Programs.of(Lengths.of(100, 200), 1);
  }

  @Property(edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  @AddLifecycleHook(FewTries.class)
  void anyOfThreeMembersAnswersAsEtcdDoes(@ForAll("programsForThree") Program program) {
    TOGETHER.run(program);
  }

  @Provide
  Arbitrary<Program> programsForThree() {
    return Programs.of(Lengths.of(50, 200), 3);
  }

  /** jqwik would take a test that is aborted for a rejected program. */
  static final class SkippedWithoutEtcd implements SkipExecutionHook {
    @Override
    public SkipResult shouldBeSkipped(LifecycleContext context) {
      return skipWithout(EtcdBackend::real);
    }
  }

  static SkipExecutionHook.SkipResult skipWithout(Runnable prerequisite) {
    try {
      prerequisite.run();
      return SkipExecutionHook.SkipResult.doNotSkip();
    } catch (MissingPrerequisite e) {
      return SkipExecutionHook.SkipResult.skip(e.toString());
    }
  }

  /** 15, or 200 in a long run. */
  static final class ManyTries implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      return execute(context, property, Lengths.of(15, 200));
    }
  }

  /** 2, or 20 in a long run. */
  static final class FewTries implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      return execute(context, property, Lengths.of(2, 20));
    }
  }

  static PropertyExecutionResult execute(
      PropertyLifecycleContext context, PropertyExecutor property, int tries) {
    context.attributes().setTries(tries);
    if (!Lengths.areFull()) {
      context.attributes().setSeed(SEED);
    }
    return property.execute();
  }
}
