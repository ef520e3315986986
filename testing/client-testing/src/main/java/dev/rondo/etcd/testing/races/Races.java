package dev.rondo.etcd.testing.races;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.ExceptionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.verifier.Verifier;

/**
 * Lets Lincheck's model checker run methods of a test against each other. It runs one thread at a
 * time and chooses where to switch, beginning with the fewest switches. A failure shows the
 * interleaving step by step.
 */
public final class Races {
  /**
   * Values, messages, logs and stream pipelines run as one step, which saves most of the time. So
   * the functions of a pipeline must not take a lock.
   */
  private static final List<String> UNINTERESTING =
      List.of(
          "dev.rondo.etcd.api.",
          "dev.rondo.etcd.wire.",
          "com.google.protobuf.",
          "java.time.",
          "java.util.stream.",
          "dev.rondo.etcd.balancer.internal.SharedDeadline",
          "org.slf4j.");

  private Races() {}

  /**
   * Runs each method in a thread of its own. Each interleaving gets a new instance of the test, and
   * ends with its {@code @Validate} method. That can leave long checks to methods named {@code
   * assert...}, which Lincheck does not trace. Fails if a method throws or never returns.
   *
   * @param test a public class
   * @param interleavings how many are tried at most
   * @param methods the names of public methods without parameters
   */
  public static void explore(Class<?> test, int interleavings, String... methods) {
    List<List<Actor>> threads =
        Stream.of(methods).map(name -> List.of(new Actor(method(test, name), List.of()))).toList();
    new ModelCheckingOptions()
        .iterations(0) // no random scenarios
        .addCustomScenario(new ExecutionScenario(List.of(), threads, List.of(), null))
        .invocationsPerIteration(interleavings)
        .minimizeFailedScenario(false) // the validation may need all methods
        .addGuarantee(forClasses(Races::isUninteresting).allMethods().ignore())
        .addGuarantee(
            forClasses(test.getName()).methods(name -> name.startsWith("assert")).ignore())
        // Lincheck replaces identity hash codes, which would lose the keys that a constructor has
        // put.
        .addGuarantee(forClasses("java.util.HashMap").methods("hash").ignore())
        .addGuarantee(
            forClasses("java.util.HashMap", "java.util.LinkedHashMap").allMethods().treatAsAtomic())
        .verifier(NothingThrown.class)
        .check(test);
  }

  private static boolean isUninteresting(String className) {
    for (String prefix : UNINTERESTING) {
      if (className.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  private static Method method(Class<?> test, String name) {
    try {
      return test.getMethod(name);
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(test + " has no public method " + name, e);
    }
  }

  /** Replaces Lincheck's default, which accepts an exception if a single thread gets it too. */
  public static final class NothingThrown implements Verifier {
    /** Called by Lincheck. */
    public NothingThrown(Class<?> unused) {}

    @Override
    public boolean verifyResults(ExecutionScenario scenario, ExecutionResult results) {
      return results.getParallelResultsWithClock().stream()
          .flatMap(List::stream)
          .noneMatch(each -> each.getResult() instanceof ExceptionResult);
    }
  }
}
