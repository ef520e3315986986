package dev.rondo.etcd.companion;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a cluster running for each application context that Spring's test framework has cached,
 * because a client in that context may still be connected to the cluster. This class uses
 * reflection, because the companion server does not depend on Spring. Thread-safe.
 */
final class SpringContexts implements AutoCloseable {
  private static final String TEST_PACKAGE = "org.springframework.test.context.";

  private final IdentityHashMap<Object, CompanionCluster> kept =
      new IdentityHashMap<>(); // guarded by this

  /**
   * Returns whether the calling thread is creating a test's application context, or a lazy bean. A
   * context that the test starts by itself does not count, because Spring does not cache it.
   */
  static boolean isLoading() {
    List<String> methods =
        StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .filter(frame -> frame.getClassName().startsWith("org.springframework."))
                        .map(StackWalker.StackFrame::getMethodName)
                        .toList());
    return methods.contains("loadContext")
        || (methods.contains("createBean") && !methods.contains("refresh"));
  }

  /** Keeps {@code cluster} for the context that Spring has cached for {@code test}, if any. */
  synchronized void keep(Class<?> test, CompanionCluster cluster) {
    cachedContextOf(test).ifPresent(context -> kept.putIfAbsent(context, cluster));
  }

  synchronized boolean isKept(CompanionCluster cluster) {
    return kept.containsValue(cluster);
  }

  /** Returns the cluster of the cached context that {@code test} is going to use, if any. */
  synchronized Optional<CompanionCluster> clusterFor(Class<?> test) {
    return kept.isEmpty() ? Optional.empty() : cachedContextOf(test).map(kept::get);
  }

  /** Closes the clusters whose contexts are all closed, for example by {@code @DirtiesContext}. */
  synchronized void closeUnused() {
    List<CompanionCluster> before = List.copyOf(kept.values());
    kept.keySet().removeIf(context -> !isActive(context));
    before.stream().filter(cluster -> !isKept(cluster)).forEach(CompanionCluster::close);
  }

  private static Optional<Object> cachedContextOf(Class<?> test) {
    try {
      Class<?> managerType =
          Class.forName(TEST_PACKAGE + "TestContextManager", true, test.getClassLoader());
      Class<?> stateType = Class.forName(TEST_PACKAGE + "TestContext", true, test.getClassLoader());
      Object manager = managerType.getConstructor(Class.class).newInstance(test);
      Object state = managerType.getMethod("getTestContext").invoke(manager);
      return (boolean) stateType.getMethod("hasApplicationContext").invoke(state)
          ? Optional.of(stateType.getMethod("getApplicationContext").invoke(state))
          : Optional.empty();
    } catch (ReflectiveOperationException notASpringTest) {
      return Optional.empty();
    }
  }

  private static boolean isActive(Object context) {
    try {
      return (boolean) context.getClass().getMethod("isActive").invoke(context);
    } catch (ReflectiveOperationException unknown) {
      return true;
    }
  }

  @Override
  public synchronized void close() {
    kept.values().forEach(CompanionCluster::close);
    kept.clear();
  }
}
