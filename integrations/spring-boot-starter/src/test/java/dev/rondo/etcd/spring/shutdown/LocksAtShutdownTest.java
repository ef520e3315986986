package dev.rondo.etcd.spring.shutdown;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.spring.SharedStore;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.integration.EtcdLockRegistry;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Shuts an application down while threads that Spring does not know hold locks. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class LocksAtShutdownTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  private final ExecutorService pool = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();

  @AfterEach
  void endJobs() {
    mayFinish.complete(null);
    pool.shutdown();
  }

  @Test
  void aJobOnAPrivatePoolKeepsItsLockUntilItEnds() {
    ConfigurableApplicationContext context = application().run();
    var job = startJob(coordination(context));

    Thread closing = startAndAwaitBlocked(context::close);

    assertThatTheJobFinishesBeforeTheEndOf(closing, job);
    assertThat(store.kv().get(KeyRange.prefix("locks/")).kvs()).isEmpty();
  }

  @Test
  void theHolderOfARegistryLockCanLockItAgain() {
    ConfigurableApplicationContext context = application().run();
    CoordinationClient coordination = coordination(context);
    FencedLock lock = new EtcdLockRegistry(coordination, "locks/").obtain("report");
    var isLocked = new CompletableFuture<Void>();
    Runnable nested =
        () -> {
          lock.lock();
          try {
            isLocked.complete(null);
            mayFinish.join();
            lock.lock();
            try {
              lock.held().kv().put("report", "done");
            } finally {
              lock.unlock();
            }
          } finally {
            lock.unlock();
          }
        };
    var job = CompletableFuture.runAsync(nested, pool);
    await().until(isLocked::isDone);

    assertThatTheJobFinishesBeforeTheEndOf(startAndAwaitBlocked(context::close), job);
  }

  @Test
  void aJobThatAcquiresInALoopFailsInsteadOfDelayingTheShutdown() {
    ConfigurableApplicationContext context = application().run();
    CoordinationClient coordination = coordination(context);
    var isLocked = new CompletableFuture<Void>();
    Runnable loop =
        () -> {
          HeldLock held = coordination.readLock("locks/report").acquire(PATIENCE);
          isLocked.complete(null);
          while (true) { // holds at least one lock at all times
            try (HeldLock previous = held) {
              held = coordination.readLock("locks/report").acquire(PATIENCE);
            }
          }
        };
    var job = CompletableFuture.runAsync(loop, pool);
    await().until(isLocked::isDone);

    await().until(CompletableFuture.runAsync(context::close, pool)::isDone);

    assertThatThrownBy(job::join)
        .cause()
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CLOSED))
        .hasMessageContaining("is shutting down");
  }

  @Test
  void noClientGrantsALockWhileTheStarterWaitsForAnotherClient() {
    var context = (GenericApplicationContext) application().run();
    CoordinationClient first = coordination(context);
    context.registerBean(
        "second", Etcd.class, () -> Etcd.builder().endpoints(store.endpoints()).build());
    CoordinationClient second = context.getBean("second", Etcd.class).coordination();
    var job = CompletableFuture.allOf(startJob(first), startJob(second));

    Thread closing = startAndAwaitBlocked(context::close);

    for (CoordinationClient client : List.of(first, second)) {
      assertThatThrownBy(client.lock("locks/new")::tryAcquire)
          .hasMessageContaining("is shutting down");
    }
    assertThatTheJobFinishesBeforeTheEndOf(closing, job);
  }

  @Test
  void aDestroyMethodCanAcquireALock() {
    var context = (GenericApplicationContext) application().run();
    CoordinationClient coordination = coordination(context);
    DisposableBean bean =
        () -> {
          try (HeldLock held = coordination.lock("locks/goodbye").acquire(PATIENCE)) {
            held.kv().put("goodbye", "");
          }
        };
    context.registerBean("goodbye", DisposableBean.class, () -> bean);
    context.getBean("goodbye");

    context.close();

    assertThat(store.kv().get("goodbye")).isPresent();
  }

  @Test
  void aHolderThatClosesTheContextWaitsOnlyForTheOtherHolders(CapturedOutput log) {
    ConfigurableApplicationContext context = application().run();
    CoordinationClient coordination = coordination(context);
    var job = startJob(coordination);

    Thread closing =
        startAndAwaitBlocked(
            () -> {
              coordination.lock("locks/closing").acquire(PATIENCE);
              context.close();
            });

    assertThatTheJobFinishesBeforeTheEndOf(closing, job);
    assertThat(log).containsPattern("WARN.*locks/closing").doesNotContain("locks/report");
  }

  @Test
  void aLockThatTheClosingThreadHasPassedToAnExecutorBeanIsWaitedFor() {
    var context = (GenericApplicationContext) application().run();
    context.registerBean(
        "jobs", ExecutorService.class, () -> pool, bean -> bean.setDestroyMethodName("shutdown"));
    context.getBean("jobs");
    var job = new CompletableFuture<CompletableFuture<Void>>();

    Thread closing =
        startAndAwaitBlocked(
            () -> {
              HeldLock passed = coordination(context).lock("locks/passed").acquire(PATIENCE);
              Runnable task =
                  () -> {
                    try (HeldLock held = passed) {
                      mayFinish.join();
                      held.kv().put("report", "done");
                    }
                  };
              job.complete(CompletableFuture.runAsync(task, pool));
              context.close();
            });

    assertThatTheJobFinishesBeforeTheEndOf(closing, job.join());
  }

  @Test
  @Timeout(180)
  void aHolderThatCallsSystemExitWaitsOnlyForTheOtherHolders()
      throws IOException, InterruptedException {
    ProgramResult result =
        JavaProgram.run(JavaProgram.arguments(ExitingHolder.class, store.endpoints()));

    assertThat(result.code()).as(result.output()).isEqualTo(3);
    assertThat(store.kv().get("report")).as(result.output()).isPresent();
  }

  @Test
  void aFailedStartupWaitsForHoldersToo() {
    var job = new CompletableFuture<CompletableFuture<Void>>();
    SpringApplicationBuilder application =
        application()
            .initializers(
                (GenericApplicationContext context) ->
                    context.registerBean(
                        SmartInitializingSingleton.class,
                        () ->
                            () -> {
                              job.complete(startJob(coordination(context)));
                              throw new IllegalStateException("thrown by the test");
                            }));

    Thread starting = startAndAwaitBlocked(() -> assertThatThrownBy(application::run));

    assertThat(job).isDone();
    assertThatTheJobFinishesBeforeTheEndOf(starting, job.join());
  }

  @Test
  void aForgottenLockDelaysTheShutdownOnlyUntilSpringsTimeout(CapturedOutput log) {
    ConfigurableApplicationContext context =
        application().run("--spring.lifecycle.timeout-per-shutdown-phase=300ms");
    coordination(context).lock("locks/forgotten").acquire(PATIENCE);

    await().until(CompletableFuture.runAsync(context::close, pool)::isDone);

    assertThat(log).containsPattern("WARN.*locks/forgotten");
  }

  private static SpringApplicationBuilder application() {
    return application(store.endpoints().get(0)).registerShutdownHook(false);
  }

  private static SpringApplicationBuilder application(String endpoint) {
    return new SpringApplicationBuilder(OnlyTheClient.class)
        .web(WebApplicationType.NONE)
        .properties(
            "rondo.etcd.endpoints=" + endpoint, "spring.lifecycle.timeout-per-shutdown-phase=10m");
  }

  private static CoordinationClient coordination(ConfigurableApplicationContext context) {
    return context.getBean(Etcd.class).coordination();
  }

  /**
   * Starts a job that holds a lock until the test lets it finish, and then writes under the lock.
   */
  private CompletableFuture<Void> startJob(CoordinationClient coordination) {
    var isLocked = new CompletableFuture<Void>();
    Runnable work =
        () -> {
          try (HeldLock held = coordination.semaphore("locks/report", 2).acquire(PATIENCE)) {
            isLocked.complete(null);
            mayFinish.join();
            held.kv().put("report", "done");
          }
        };
    var job = CompletableFuture.runAsync(work, pool);
    await().until(isLocked::isDone);
    return job;
  }

  private void assertThatTheJobFinishesBeforeTheEndOf(Thread closing, CompletableFuture<?> job) {
    mayFinish.complete(null);

    await().until(() -> job.isDone() && !closing.isAlive());
    assertThat(job).isCompleted();
    assertThat(store.kv().get("report")).isPresent();
  }

  /** Starts a shutdown, and returns its thread once the shutdown waits for locks or has ended. */
  private static Thread startAndAwaitBlocked(Runnable shutdown) {
    Thread closing = new Thread(shutdown);
    closing.setDaemon(true);
    closing.start();
    await().until(() -> !closing.isAlive() || isWaitingForLocks(closing.getStackTrace()));
    return closing;
  }

  private static boolean isWaitingForLocks(StackTraceElement[] stack) {
    List<String> methods = Stream.of(stack).map(StackTraceElement::getMethodName).toList();
    return methods.containsAll(List.of("drainLocks", "sleep"))
        || methods.containsAll(List.of("awaitExecutors", "awaitTermination"));
  }

  @ImportAutoConfiguration(EtcdAutoConfiguration.class)
  static class OnlyTheClient {}

  /** Exits while it holds a lock. A second holder finishes only once the shutdown waits for it. */
  static final class ExitingHolder {
    public static void main(String[] arguments) {
      CoordinationClient coordination = coordination(application(arguments[0]).run());
      var isLocked = new CompletableFuture<Void>();
      Runnable job =
          () -> {
            try (HeldLock held = coordination.lock("locks/report").acquire(PATIENCE)) {
              isLocked.complete(null);
              await()
                  .until(
                      () ->
                          Thread.getAllStackTraces().values().stream()
                              .anyMatch(LocksAtShutdownTest::isWaitingForLocks));
              held.kv().put("report", "done");
            }
          };
      new Thread(job).start();
      await().until(isLocked::isDone);
      coordination.lock("locks/exiting").acquire(PATIENCE);
      System.exit(3);
    }
  }
}
