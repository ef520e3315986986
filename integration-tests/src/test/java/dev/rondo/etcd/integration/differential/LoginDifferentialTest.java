package dev.rondo.etcd.integration.differential;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.List;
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
 * Runs random programs with logins, roles, locks and elections on the companion and on etcd 3.5,
 * whose rules it follows.
 */
@AddLifecycleHook(LoginDifferentialTest.SkippedWithoutEtcd35.class)
@Tag("scenarios") // jqwik does not read the annotations of FullRun
class LoginDifferentialTest {
  private static final Contest ALONE = new Contest(1, LoginDifferentialTest::etcds);
  private static final Contest TOGETHER = new Contest(3, LoginDifferentialTest::etcds);

  private static List<EtcdBackend> etcds() {
    return List.of(EtcdBackend.ofVersion("3.5"));
  }

  @AfterContainer
  static void close() {
    ALONE.close();
    TOGETHER.close();
  }

  @Property(edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  @AddLifecycleHook(SomeTries.class)
  void aSingleMemberAnswersAsEtcdDoes(@ForAll("programsForOne") Program program) {
    ALONE.run(program);
  }

  @Provide
  Arbitrary<Program> programsForOne() {
    return LoginPrograms.of(Lengths.of(100, 200), 1);
  }

  @Property(edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  @AddLifecycleHook(DifferentialTest.FewTries.class)
  void anyOfThreeMembersAnswersAsEtcdDoes(@ForAll("programsForThree") Program program) {
    TOGETHER.run(program);
  }

  @Provide
  Arbitrary<Program> programsForThree() {
    return LoginPrograms.of(Lengths.of(50, 200), 3);
  }

  /** 15, or 100 in a long run: each login takes its time. */
  static final class SomeTries implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      return DifferentialTest.execute(context, property, Lengths.of(15, 100));
    }
  }

  static final class SkippedWithoutEtcd35 implements SkipExecutionHook {
    @Override
    public SkipResult shouldBeSkipped(LifecycleContext context) {
      return DifferentialTest.skipWithout(LoginDifferentialTest::etcds);
    }
  }
}
