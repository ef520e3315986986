package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.program.drill.Drill;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import java.io.UncheckedIOException;
import java.util.List;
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
      flags.logLevel().apply();
      var builder = flags.cluster().onFailure(exit::failWhileServing);
      var drill = invocation.drillSettings();
      if (drill.isPresent()) {
        exit.expectVerdict();
      }
      var cluster = start(builder, invocation.warnings());
      exit.closeOnSignal(cluster); // before the line after which scripts may send a signal
      announce(flags, cluster);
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

  /** Prints the title and the warnings, and starts the cluster. */
  static CompanionCluster start(CompanionClusterBuilder builder, List<String> warnings) {
    System.out.println(Banner.TITLE);
    warnings.forEach(LoggerFactory.getLogger(CompanionMain.class)::warn);
    return builder.start();
  }

  /** Prints the banner, and then etcd's line where etcd logs it, at any level of the log. */
  static void announce(ServerFlags flags, CompanionCluster cluster) {
    System.out.println(Banner.of(flags, Banner.ServedUrls.of(cluster), cluster.consoleUrl()));
    System.err.println(Banner.READY_AS_ETCD);
  }
}
