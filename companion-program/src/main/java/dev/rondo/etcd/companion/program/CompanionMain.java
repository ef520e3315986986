package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.program.drill.Drill;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** The entry point of {@code rondo-companion-server.jar}. */
public final class CompanionMain {
  private CompanionMain() {}

  /** Serves until a signal, a failure or the end of a drill ends the process. */
  public static void main(String[] arguments) throws InterruptedException {
    var exit = ProcessExit.install();
    var invocation = new Invocation(List.of(arguments), System.getenv());
    try {
      var flags = invocation.parse();
      if (invocation.printHelpIfRequested()) {
        return;
      }
      var drill = invocation.drillSettings();
      if (drill.isPresent()) {
        exit.expectVerdict();
      }
      var cluster = start(flags, invocation.warnings(), exit::failWhileServing);
      exit.closeOnSignal(cluster);
      if (drill.isPresent()) {
        runDrill(cluster, drill.get(), exit);
      }
    } catch (IllegalArgumentException e) {
      exit.refuseFlags(invocation.explain(e));
    } catch (IllegalStateException | UncheckedIOException e) {
      exit.failToStart(e);
    }
    Thread.currentThread().join(); // forever: the threads of the cluster are daemons
  }

  private static void runDrill(CompanionCluster cluster, DrillSettings settings, ProcessExit exit)
      throws InterruptedException {
    try {
      exit.endDrill(Drill.run(cluster, settings, System.out));
    } catch (IllegalStateException e) {
      exit.abortDrill(e);
    }
  }

  /** Starts the cluster and prints the banner. */
  static CompanionCluster start(
      ServerFlags flags, List<String> warnings, Consumer<Throwable> onFailure) {
    flags.logLevel().apply();
    var builder = flags.cluster().onFailure(onFailure);
    System.out.println(Banner.TITLE);
    warnings.forEach(LoggerFactory.getLogger(CompanionMain.class)::warn);
    var cluster = builder.start();
    System.out.println(Banner.of(flags, cluster.endpoints(), cluster.consoleUrl()));
    return cluster;
  }
}
