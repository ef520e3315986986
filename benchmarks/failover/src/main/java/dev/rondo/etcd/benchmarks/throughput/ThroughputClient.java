package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The clients that are compared, in the order of the table. */
enum ThroughputClient {
  RONDO(Contestant.RONDO),
  LEADER_FIRST(Contestant.RONDO + ", LEADER_FIRST"),
  BATCHING(Contestant.RONDO + ", batching"),
  BATCHING_BEFORE(Contestant.RONDO + ", before, batching"),
  EXACTLY_ONCE(Contestant.RONDO + ", batching, exactly once"),
  JETCD_OVER_RONDO(Contestant.JETCD_OVER_RONDO + ", batching"),
  JETCD(Contestant.JETCD),
  IBM(Contestant.IBM),
  GO(Contestant.GO);

  private final String title;

  ThroughputClient(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Returns whether this client has no Rondo in it. */
  boolean isOther() {
    return this == JETCD || this == IBM || this == GO;
  }

  boolean runs(LoadShape shape) {
    return shape.operation() == LoadOperation.PUT ? this != LEADER_FIRST : this != EXACTLY_ONCE;
  }

  /**
   * Returns the program. It is empty for Go's client if that was not built, and for an earlier
   * Rondo if none was named.
   *
   * @param folder the directory of all benchmarks
   */
  Optional<Contestant> program(Path folder) throws IOException {
    return switch (this) {
      case RONDO -> Optional.of(rondo(folder));
      case LEADER_FIRST -> Optional.of(rondo(folder).withPolicy("LEADER_FIRST"));
      case BATCHING -> Optional.of(batching(rondo(folder)));
      case BATCHING_BEFORE ->
          Contestant.withEarlierLibrary(folder, "rondo.RondoUnderLoad", List.of()).stream()
              .map(ThroughputClient::batching)
              .findFirst();
      case EXACTLY_ONCE ->
          Optional.of(
              batching(rondo(folder))
                  .variant("exactly once", "-D" + Contestant.WRITES_EXACTLY_ONCE + "=true"));
      case JETCD_OVER_RONDO ->
          Optional.of(
              Contestant.jetcdOverRondo(folder, "jetcd.JetcdUnderLoad")
                  .variant("batching", "-Drondo.jetcd.batching=true"));
      case JETCD ->
          Optional.of(Contestant.built(folder, title, "peers/jetcd", "jetcd.JetcdUnderLoad"));
      case IBM -> Optional.of(Contestant.built(folder, title, "peers/ibm", "ibm.IbmUnderLoad"));
      case GO -> Contestant.withGo(folder, "load").stream().findFirst();
    };
  }

  private static Contestant rondo(Path folder) throws IOException {
    return Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderLoad");
  }

  private static Contestant batching(Contestant rondo) {
    return rondo.variant("batching", "-Dbenchmark.batching=true");
  }
}
