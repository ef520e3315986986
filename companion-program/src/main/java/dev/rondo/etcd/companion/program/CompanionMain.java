package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** The entry point of {@code rondo-companion-server.jar}. */
public final class CompanionMain {
  private CompanionMain() {}

  /** Serves until a signal or a failure ends the process. */
  public static void main(String[] arguments) throws InterruptedException {
    var exit = ProcessExit.install();
    var invocation = new Invocation(List.of(arguments), System.getenv());
    try {
      var flags = invocation.parse();
      if (flags.printHelpIfRequested()) {
        return;
      }
      exit.closeOnSignal(start(flags, invocation.warnings(), exit::failWhileServing));
    } catch (IllegalArgumentException e) {
      exit.refuseFlags(invocation.explain(e));
    } catch (IllegalStateException | UncheckedIOException e) {
      exit.failToStart(e);
    }
    Thread.currentThread().join(); // forever: the threads of the cluster are daemons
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
