package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Contestant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The contestants of the benchmark, in the order of the tables. */
enum FaultClient {
  RONDO,
  EXACTLY_ONCE,
  SHORT_HEARTBEAT,
  /** Rondo, whose watchers also read. */
  READING,
  JETCD_OVER_RONDO,
  JETCD_OVER_RONDO_EXACTLY_ONCE,
  JETCD,
  /** It only calls, and sends all calls to one member. */
  IBM,
  GO;

  private static final String RONDO_PROGRAM = "rondo.RondoUnderFaults";
  private static final String JETCD_PROGRAM = "jetcd.JetcdUnderFaults";
  private static final String ONCE = "-D" + Contestant.WRITES_EXACTLY_ONCE + "=true";

  boolean isRondo() {
    return compareTo(READING) <= 0;
  }

  /** Returns whether it can find the members behind the DNS name of the benchmark. */
  boolean resolvesName() {
    return isRondo() || this == JETCD || this == GO;
  }

  /**
   * Returns its programs: none for Go's client if that was not built, and more than one for the
   * variants of Rondo.
   */
  List<Contestant> programs(Path folder, FaultSettings settings) throws IOException {
    Contestant rondo = Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_PROGRAM);
    List<Contestant> programs =
        switch (this) {
          case RONDO -> {
            List<Contestant> all = new ArrayList<>(List.of(rondo));
            settings.policies.forEach(policy -> all.add(rondo.withPolicy(policy.name())));
            yield Contestant.withEarlierLibrary(folder, RONDO_PROGRAM, all);
          }
          case EXACTLY_ONCE -> List.of(rondo.variant("exactly once", ONCE));
          case SHORT_HEARTBEAT -> List.of(rondo.withHeartbeat(250));
          case READING ->
              List.of(
                  new Contestant(
                      "Rondo that also reads", rondo.program(), rondo.arguments(), true));
          case JETCD_OVER_RONDO -> List.of(Contestant.jetcdOverRondo(folder, JETCD_PROGRAM));
          case JETCD_OVER_RONDO_EXACTLY_ONCE ->
              List.of(
                  Contestant.jetcdOverRondo(folder, JETCD_PROGRAM)
                      .variant("exactly once", "-Drondo.jetcd.exactlyOnce=true"));
          case JETCD ->
              List.of(
                  Contestant.built(folder, Contestant.JETCD, "peers/jetcd", JETCD_PROGRAM)
                      .withFlag("-Djdk.net.hosts.file=" + folder.resolve("peers/jetcd/hosts")));
          case IBM ->
              List.of(Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmUnderFaults"));
          case GO -> Contestant.withGo(folder, "faults");
        };
    return isRondo() && settings.writesExactlyOnce
        ? programs.stream().map(program -> program.withFlag(ONCE)).toList()
        : programs;
  }
}
