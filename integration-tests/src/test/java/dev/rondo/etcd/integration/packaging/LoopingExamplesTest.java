package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs all examples of the guide and the Javadoc that loop, and the candidate of {@code
 * examples/leader}, while etcd's leader is killed, and while the next one is frozen.
 */
@Timeout(240)
@FullRun.BeforeRelease
class LoopingExamplesTest {
  /** A loop that has its condition at the end pages through a range, and so is not endless. */
  private static final Pattern ENDLESS = Pattern.compile("(?<!} )while \\(|leadRepeatedly");

  private static final Pattern OVER_A_RANGE = Pattern.compile("for \\(|printAll");
  private static final String CANDIDATE = "dev.rondo.etcd.examples.leader.Candidate";
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);

  /** Calls the method that is the example of {@code ScanPage}. */
  private static final DocumentedExample PRINT_ALL =
      new DocumentedExample(
          "printAll",
          "kv.async().scan(KeyRange.prefix(\"orders/\")).thenCompose(this::printAll).get();");

  /** The examples, each with the class of its page. */
  private static final Map<DocumentedExample, Class<? extends ExampleProgram>> EXAMPLES =
      new LinkedHashMap<>();

  private static Path classes;

  private final List<Loop> loops = new ArrayList<>();
  private final List<Etcd> clients = new ArrayList<>();

  /** An example on its thread. */
  private final class Loop {
    final String name;
    final int underWay; // how many steps may have begun before a fault, and end after it
    final AtomicLong steps = new AtomicLong();
    final CompletableFuture<Throwable> end = new CompletableFuture<>();
    Thread thread;

    Loop(String name, int underWay) {
      this.underWay = underWay;
      this.name = name;
    }

    void start(ExampleProgram.Example example) {
      thread = new Thread(() -> run(example), name);
      thread.start();
      loops.add(this);
    }

    private void run(ExampleProgram.Example example) {
      try {
        example.run();
        end.complete(new AssertionError("it has returned"));
      } catch (Exception e) {
        end.complete(e);
      }
    }

    boolean isPast(long step) {
      if (end.isDone()) {
        throw new AssertionError(name + " has ended", end.join());
      }
      return steps.get() > step;
    }
  }

  @BeforeAll
  static void compile(@TempDir Path folder) throws Exception {
    List<DocumentedPage> pages =
        DocumentedPage.all(Path.of("..")).stream().map(LoopingExamplesTest::loopsOf).toList();
    DocumentedPage.compile(pages, folder, List.of());
    for (DocumentedPage page : pages) {
      byte[] code =
          Files.readAllBytes(folder.resolve(page.className().replace('.', '/') + ".class"));
      var program = MethodHandles.lookup().defineClass(code).asSubclass(ExampleProgram.class);
      page.examples().forEach(example -> EXAMPLES.put(example, program));
    }
    assertThat(EXAMPLES).hasSizeGreaterThanOrEqualTo(8).containsKey(PRINT_ALL);

    String source = "../examples/leader/src/main/java/" + CANDIDATE.replace('.', '/') + ".java";
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", folder.toString(), source))
        .isZero();
    classes = folder;
  }

  private static DocumentedPage loopsOf(DocumentedPage page) {
    List<DocumentedExample> examples = new ArrayList<>(page.examples());
    if (examples.stream().anyMatch(each -> each.code().contains("printAll"))) {
      examples.add(PRINT_ALL);
    }
    return new DocumentedPage(page.name(), page.imports(), examples)
        .only(each -> !each.needsOwnSetup())
        .only(each -> isEndless(each) || OVER_A_RANGE.matcher(each.code()).find());
  }

  private static boolean isEndless(DocumentedExample example) {
    return ENDLESS.matcher(example.code()).find();
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void allExamplesKeepRunningWhenTheLeaderIsKilledOrFrozen(EtcdBackend backend) throws Exception {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      KvClient kv = etcd.kv().with(call -> call.idempotent(true).timeout(LONG_WAIT));
      putOrders(kv);
      try {
        for (DocumentedExample example : EXAMPLES.keySet()) {
          if (!example.isMethod()) {
            start(example, cluster.endpoints());
          }
        }
        startCandidate(loader, cluster.endpoints(), kv);
        awaitSteps(kv);

        EtcdMember killed = cluster.leader();
        killed.kill();
        cluster.awaitLeaderOtherThan(killed);
        awaitSteps(kv);

        killed.restart();
        cluster.awaitHealthy(LONG_WAIT);
        EtcdMember frozen = cluster.leader();
        frozen.pause();
        cluster.awaitLeaderOtherThan(frozen);
        awaitSteps(kv);

        frozen.resume();
        cluster.awaitHealthy(LONG_WAIT);
        awaitSteps(kv);
      } finally {
        loops.forEach(loop -> loop.thread.interrupt());
        clients.forEach(Etcd::close);
      }
      for (Loop loop : loops) {
        loop.thread.join();
      }
    }
  }

  /** Puts enough keys for several pages. */
  private static void putOrders(KvClient kv) {
    for (int hundred = 0; hundred < 5; hundred++) {
      String prefix = "orders/" + hundred + "-";
      kv.txn(
          Txn.of(
              IntStream.range(0, 100)
                  .mapToObj(i -> Op.put(prefix + i, "paid"))
                  .toArray(Op[]::new)));
    }
  }

  private void start(DocumentedExample example, List<String> endpoints) throws Exception {
    Loop loop = new Loop(example.name(), isEndless(example) ? 4 : 1);
    Runnable step = isEndless(example) ? loop.steps::incrementAndGet : () -> {};
    Etcd etcd = Etcd.builder().endpoints(endpoints).build();
    clients.add(etcd);
    ExampleProgram application =
        EXAMPLES
            .get(example)
            .getDeclaredConstructor(List.class, Etcd.class, String.class, Runnable.class)
            .newInstance(endpoints, etcd, example.name(), step);
    ExampleProgram.Example code = application.examples.get(example.name());
    loop.start(isEndless(example) ? code : () -> repeat(code, loop));
  }

  private static void repeat(ExampleProgram.Example code, Loop loop) throws Exception {
    while (!Thread.currentThread().isInterrupted()) {
      code.run();
      loop.steps.incrementAndGet();
    }
  }

  private void startCandidate(ClassLoader loader, List<String> endpoints, KvClient kv)
      throws Exception {
    Loop loop = new Loop("Candidate.java", 4);
    Method main = loader.loadClass(CANDIDATE).getMethod("main", String[].class);
    kv.watch(
        KeyRange.key("steps"),
        batch ->
            batch.events().stream()
                .filter(WatchEvent.Put.class::isInstance)
                .forEach(put -> loop.steps.incrementAndGet()));
    loop.start(() -> main.invoke(null, (Object) new String[] {"a", String.join(",", endpoints)}));
  }

  /** Waits for more steps of each loop than can have been under way. */
  private void awaitSteps(KvClient kv) {
    List<Long> before = loops.stream().map(loop -> loop.steps.get()).toList();
    for (int i = 0; i < loops.size(); i++) {
      Loop loop = loops.get(i);
      long step = before.get(i) + loop.underWay;
      await(loop.name)
          .atMost(LONG_WAIT)
          .pollInSameThread()
          .until(
              () -> {
                kv.put("orders/17", "paid"); // for the watches
                return loop.isPast(step);
              });
    }
  }
}
