package dev.rondo.etcd.companion;

import java.util.IdentityHashMap;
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

  /** Returns whether the calling thread is creating an application context for a test. */
  static boolean isLoading() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame ->
                        frame.getMethodName().equals("loadContext")
                            && frame.getClassName().startsWith(TEST_PACKAGE)));
  }

  /** Takes over {@code cluster} if Spring has cached a context for {@code test}. */
  synchronized boolean keep(Class<?> test, CompanionCluster cluster) {
    return cachedContextOf(test)
        .filter(context -> kept.putIfAbsent(context, cluster) == null)
        .isPresent();
  }

  /** Hands back the cluster of the cached context that {@code test} is going to use, if any. */
  synchronized Optional<CompanionCluster> takeFor(Class<?> test) {
    kept.forEach(
        (context, cluster) -> {
          if (!isActive(context)) { // for example, because of @DirtiesContext
            cluster.close();
          }
        });
    kept.keySet().removeIf(context -> !isActive(context));
    return kept.isEmpty() ? Optional.empty() : cachedContextOf(test).map(kept::remove);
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
