package dev.rondo.etcd.spring.shutdown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.SharedStore;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.spring.WithoutSpringCloud;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.discovery.EtcdDiscoveryAutoConfiguration;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Closes an application while one of its tasks holds a lock. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class ShutdownOrderTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  private final Task task = new Task();

  /** Holds a lock until the test lets it finish, and then writes under that lock. */
  static final class Task {
    final CompletableFuture<Etcd> client = new CompletableFuture<>();
    final CompletableFuture<Void> isLocked = new CompletableFuture<>();
    final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    final CompletableFuture<Void> result = new CompletableFuture<>();

    void run() {
      try (HeldLock held =
          client.join().coordination().lock("locks/report").acquire(Duration.ofSeconds(30))) {
        isLocked.complete(null);
        mayFinish.join();
        held.kv().put("report", "done");
        result.complete(null);
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }
  }

  /** The ways to run the task. Each application creates its executor before the client. */
  enum Runner {
    ASYNC(AsyncMethod.class),
    SCHEDULED(ScheduledMethod.class),
    SPRING_EXECUTOR(SpringExecutor.class),
    PLAIN_EXECUTOR(PlainExecutor.class),
    WEB_REQUEST(Controller.class);

    private final Class<?> beans;

    Runner(Class<?> beans) {
      this.beans = beans;
    }
  }

  @AfterEach
  void endTask() {
    task.mayFinish.complete(null);
  }

  static List<Arguments> applications() {
    List<Arguments> all = new ArrayList<>();
    for (Runner runner : Runner.values()) {
      for (boolean hasCloud : List.of(false, true)) {
        all.add(arguments(runner, hasCloud, false));
        all.add(arguments(runner, hasCloud, true));
      }
    }
    return all;
  }

  @ParameterizedTest(name = "{0}, Spring Cloud: {1}, import: {2}")
  @MethodSource("applications")
  void aTaskKeepsItsLockUntilItEnds(Runner runner, boolean hasCloud, boolean hasImport) {
    SpringApplicationBuilder application =
        application(hasImport ? Shop.IMPORT : "unused=")
            .sources(runner.beans, AllAutoConfigurations.class);
    ConfigurableApplicationContext context =
        (hasCloud ? application : WithoutSpringCloud.hideFrom(application))
            .run(
                "--spring.main.web-application-type="
                    + (runner == Runner.WEB_REQUEST ? "servlet" : "none"));
    assertThat(context.containsBean("refreshScope")).isEqualTo(hasCloud);
    assertThat(context.containsBean("etcdImport")).isEqualTo(hasImport);

    assertThatTheTaskSurvivesTheClose(context);
  }

  @Test
  void theApplicationsOwnClientIsClosedLastToo() {
    assertThatTheTaskSurvivesTheClose(minimal(SpringExecutor.class, OwnClient.class).run());
  }

  @Test
  void aFailedRunnerDoesNotCloseTheImportsClientEarly() {
    Thread starting = Thread.currentThread();
    var finisher =
        CompletableFuture.runAsync(
            () -> {
              awaitWaitingOrEnded(starting);
              task.mayFinish.complete(null);
            });

    assertThatThrownBy(
            minimal(SpringExecutor.class, FailingRunner.class).properties(Shop.IMPORT)::run)
        .hasMessageContaining("thrown by the test");

    finisher.join();
    assertThatTheTaskHasFinishedAndTheClientIsClosed();
  }

  @ParameterizedTest
  @ValueSource(classes = {LastWords.class, RefreshScopedLastWords.class})
  void aBeanThatWasCreatedBeforeTheClientCanUseItWhileItIsDestroyed(Class<?> bean) {
    ConfigurableApplicationContext context = minimal(bean).run();
    task.client.complete(context.getBean(Etcd.class));

    context.close();

    assertThat(store.kv().get("goodbye")).isPresent();
  }

  @Test
  void aFailedStartupAlsoClosesTheClientLast() {
    assertThatThrownBy(minimal(RefreshScopedLastWords.class, FailingStartup.class)::run)
        .hasMessageContaining("thrown by the test");

    assertThat(store.kv().get("goodbye")).isPresent();
  }

  @Test
  void theClassThatDeclaresACustomizerCanUseTheClientWhileItIsDestroyed() {
    ConfigurableApplicationContext context = minimal(LastWordsWithCustomizer.class).run();
    task.client.complete(context.getBean(Etcd.class));

    context.close();

    assertThat(store.kv().get("goodbye")).isPresent();
  }

  @Test
  void aTaskCanLookUpServicesUntilItEnds() {
    ConfigurableApplicationContext context = minimal(SpringExecutor.class, Discovery.class).run();
    DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
    assertThat(discovery.getServices()).isEmpty();
    Thread closing = beginToClose(context);

    store.kv().put("services/mail/1", "{\"Addr\":\"mail.test:25\"}");

    await().until(discovery::getServices, List.of("mail")::equals);
    task.mayFinish.complete(null);
    await().until(() -> !closing.isAlive());
  }

  @ParameterizedTest
  @ValueSource(classes = {SpringExecutor.class, PlainExecutor.class})
  void aTaskThatNeverEndsDelaysShutdownOnlyUntilSpringsTimeout(
      Class<?> executor, CapturedOutput log) {
    ConfigurableApplicationContext context =
        minimal(executor)
            .run("--spring.lifecycle.timeout-per-shutdown-phase=300ms", "--await-millis=300");

    Thread closing = beginToClose(context);

    await().until(() -> !closing.isAlive());
    assertThat(task.result).isNotDone();
    assertThat(task.client.join().connection().outageReason()).get().asString().contains("closed");
    assertThat(log).containsPattern("WARN.*locks/report");
  }

  @Test
  void aPlainExecutorDoesNotDelayShutdownIfNoLockIsHeld() {
    ConfigurableApplicationContext context = minimal(PlainExecutor.class).run();
    Etcd etcd = context.getBean(Etcd.class);
    etcd.coordination().lock("locks/other").acquire(Duration.ofSeconds(30)).close();
    etcd.coordination().election("locks/leader").campaign("me", Duration.ofSeconds(30));
    Thread closing = new Thread(context::close);

    closing.start(); // the task is still waiting for its client

    await().until(() -> !closing.isAlive());
    task.client.complete(etcd);
  }

  @ParameterizedTest
  @ValueSource(classes = {ClientWithTunnelParameter.class, ClientWithTunnelField.class})
  void aTunnelThatTheClientNeedsOutlivesTheClientAndItsTasks(Class<?> client) {
    ConfigurableApplicationContext context =
        minimal(SpringExecutor.class, Tunnel.class, client).run();
    Tunnel tunnel = context.getBean(Tunnel.class);

    assertThatTheTaskSurvivesTheClose(context);

    assertThat(tunnel.wasClientClosedFirst).isTrue();
  }

  @Test
  void aClientThatIsCreatedDuringShutdownIsClosedAfterOtherBeansAndBeforeItsTunnel() {
    ConfigurableApplicationContext context =
        minimal(LastWords.class, Tunnel.class, OwnClient.class, ClientCreatedOnStop.class).run();
    Tunnel tunnel = context.getBean(Tunnel.class);
    assertThat(context.getBeanFactory().containsSingleton("late")).isFalse();

    context.close();

    assertThat(store.kv().get("goodbye")).isPresent();
    assertThat(tunnel.wasClientClosedFirst).isTrue();
  }

  @ParameterizedTest
  @ValueSource(classes = {ClientOnExecutor.class, TunnelBesideExecutor.class})
  void anExecutorThatTheClientDependsOnStillFinishesItsTasksFirst(Class<?> client) {
    assertThatTheTaskSurvivesTheClose(minimal(SpringExecutor.class, client).run());
  }

  @Test
  void aClientThatIsRemovedFromARunningApplicationIsClosedImmediately() {
    try (var context = (GenericApplicationContext) minimal().run()) {
      context.registerBean("tenant", Etcd.class, new OwnClient()::own);
      Etcd tenant = context.getBean("tenant", Etcd.class);

      context.removeBeanDefinition("tenant");

      assertThat(tenant.connection().outageReason()).get().asString().contains("closed");
    }
  }

  @Test
  void aClientWithoutADestroyMethodStaysOpen() {
    ConfigurableApplicationContext context = minimal(BorrowedClient.class).run();

    try (Etcd borrowed = context.getBean(Etcd.class)) {
      context.close();

      assertThat(borrowed.kv().get("report")).isEmpty();
    }
  }

  private SpringApplicationBuilder application(String... properties) {
    return new SpringApplicationBuilder()
        .registerShutdownHook(false)
        .initializers(context -> context.getBeanFactory().registerSingleton("task", task))
        .properties(
            "rondo.etcd.endpoints=" + store.endpoints().get(0),
            "rondo.etcd.registry.drain-time=0s",
            "server.address=127.0.0.1",
            "server.port=0",
            "spring.lifecycle.timeout-per-shutdown-phase=2m",
            "spring.task.execution.mode=force",
            "spring.task.execution.shutdown.await-termination=true",
            "spring.task.execution.shutdown.await-termination-period=2m",
            "spring.task.scheduling.shutdown.await-termination=true",
            "spring.task.scheduling.shutdown.await-termination-period=2m")
        .properties(properties);
  }

  private SpringApplicationBuilder minimal(Class<?>... beans) {
    return application().sources(beans).sources(OnlyTheClient.class);
  }

  private void assertThatTheTaskSurvivesTheClose(ConfigurableApplicationContext context) {
    Thread closing = beginToClose(context);

    task.mayFinish.complete(null);

    await().until(() -> !closing.isAlive());
    assertThatTheTaskHasFinishedAndTheClientIsClosed();
  }

  private void assertThatTheTaskHasFinishedAndTheClientIsClosed() {
    await().until(task.result::isDone);
    assertThat(task.result).isCompleted();
    assertThat(store.kv().get("report")).isPresent();
    assertThat(store.kv().get(KeyRange.prefix("locks/")).kvs()).isEmpty();
    assertThat(task.client.join().connection().outageReason()).get().asString().contains("closed");
  }

  /** Lets the task take its lock, and closes the context as far as the task allows. */
  private Thread beginToClose(ConfigurableApplicationContext context) {
    task.client.complete(context.getBean(Etcd.class));
    String port = context.getEnvironment().getProperty("local.server.port");
    if (port != null) {
      var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/report"));
      var unused = HttpClient.newHttpClient().sendAsync(request.build(), BodyHandlers.discarding());
    }
    await().until(task.isLocked::isDone);
    Thread closing = new Thread(context::close);
    closing.start();
    if (port == null) {
      awaitWaitingOrEnded(closing);
    } else {
      await().until(ShutdownOrderTest::isTomcatWaitingForRequests);
    }
    return closing;
  }

  private static void awaitWaitingOrEnded(Thread closing) {
    await()
        .until(
            () ->
                !closing.isAlive()
                    || Stream.of(closing.getStackTrace())
                        .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                        .anyMatch(
                            name ->
                                name.endsWith("ThreadPoolExecutor.awaitTermination")
                                    || name.endsWith("CoordinationClient.drainLocks")));
  }

  private static boolean isTomcatWaitingForRequests() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("tomcat-shutdown"))
        .anyMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING);
  }

  @EnableAutoConfiguration
  static class AllAutoConfigurations {}

  @ImportAutoConfiguration(EtcdAutoConfiguration.class)
  static class OnlyTheClient {}

  @ImportAutoConfiguration(EtcdDiscoveryAutoConfiguration.class)
  static class Discovery {}

  @EnableAsync
  static class AsyncMethod {
    public static class Reports { // public, because another class loader defines its proxy
      @Autowired Task task;
      @Autowired Executor applicationTaskExecutor;

      @Async("applicationTaskExecutor")
      public void write() {
        task.run();
      }
    }

    @Bean
    Reports reports() {
      return new Reports();
    }

    @Bean
    ApplicationRunner startReport(Reports reports) {
      return arguments -> reports.write();
    }
  }

  @EnableScheduling
  static class ScheduledMethod {
    @Autowired Task task;
    @Autowired TaskScheduler scheduler;

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
    void write() {
      task.run();
    }
  }

  static class SpringExecutor {
    @Bean
    ThreadPoolTaskExecutor reports(Task task, ConfigurableApplicationContext context) {
      var executor =
          new ThreadPoolTaskExecutor() {
            @Override
            public void afterPropertiesSet() {
              super.afterPropertiesSet();
              execute(task::run);
            }
          };
      executor.setCorePoolSize(2);
      executor.setWaitForTasksToCompleteOnShutdown(true);
      executor.setAwaitTerminationMillis(
          context.getEnvironment().getProperty("await-millis", Long.class, 120_000L));
      return executor;
    }
  }

  static class PlainExecutor {
    @Bean
    ExecutorService reports(Task task) {
      ExecutorService executor = Executors.newFixedThreadPool(2);
      executor.execute(task::run);
      return executor;
    }
  }

  @RestController
  static class Controller {
    @Autowired Task task;

    @GetMapping("/report")
    void write() {
      task.run();
    }
  }

  static class FailingRunner implements ApplicationRunner {
    @Autowired Task task;
    @Autowired ObjectProvider<Etcd> etcd;

    @Override
    public void run(ApplicationArguments arguments) {
      task.client.complete(etcd.getObject());
      task.isLocked.join();
      throw new IllegalStateException("thrown by the test");
    }
  }

  static class LastWords implements DisposableBean {
    @Autowired Task task;

    @Override
    public void destroy() {
      task.client.join().kv().put("goodbye", "");
    }
  }

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  static class RefreshScopedLastWords {
    @Bean
    @RefreshScope
    LastWords lastWords() {
      return new LastWords();
    }
  }

  static class LastWordsWithCustomizer extends LastWords {
    @Bean
    EtcdBuilderCustomizer renaming() {
      return builder -> builder.userAgent("renamed");
    }
  }

  static class FailingStartup {
    @Bean
    SmartInitializingSingleton failure(Task task, Etcd etcd, LastWords scoped) {
      return () -> {
        task.client.complete(etcd);
        ((ScopedObject) scoped).getTargetObject();
        throw new IllegalStateException("thrown by the test");
      };
    }
  }

  static class OwnClient {
    @Bean
    Etcd own() {
      return Etcd.builder().endpoints(store.endpoints()).build();
    }
  }

  static class Tunnel implements DisposableBean {
    @Autowired Task task;
    final TcpProxy proxy = store.newProxy();
    volatile boolean wasClientClosedFirst;

    @Override
    public void destroy() {
      wasClientClosedFirst = task.client.join().connection().outageReason().isPresent();
      proxy.close();
    }
  }

  static class ClientWithTunnelParameter {
    @Bean
    Etcd throughTunnel(Tunnel tunnel) {
      return Etcd.builder().endpoints(tunnel.proxy.authority()).build();
    }
  }

  static class ClientWithTunnelField {
    @Autowired Tunnel tunnel;

    @Bean
    Etcd throughTunnel() {
      return Etcd.builder().endpoints(tunnel.proxy.authority()).build();
    }
  }

  static class ClientCreatedOnStop {
    @Bean
    @Lazy
    Etcd late(Tunnel tunnel) {
      return Etcd.builder().endpoints(tunnel.proxy.authority()).build();
    }

    @Bean
    Lifecycle createsClient(Task task, ConfigurableApplicationContext context) {
      return new Lifecycle() {
        @Override
        public void start() {}

        @Override
        public void stop() {
          task.client.complete(context.getBean("late", Etcd.class));
        }

        @Override
        public boolean isRunning() {
          return !task.client.isDone();
        }
      };
    }
  }

  static class ClientOnExecutor {
    @Bean
    Etcd onExecutor(ThreadPoolTaskExecutor executor) {
      return Etcd.builder().endpoints(store.endpoints()).executor(executor).build();
    }
  }

  static class TunnelBesideExecutor {
    @Autowired ThreadPoolTaskExecutor executor;

    @Bean
    DisposableBean resource() {
      return () -> {};
    }

    @Bean
    EtcdBuilderCustomizer usesResource(DisposableBean resource) {
      return builder -> {};
    }
  }

  static class BorrowedClient {
    @Bean(destroyMethod = "")
    Etcd borrowed() {
      return Etcd.builder().endpoints(store.endpoints()).build();
    }
  }
}
