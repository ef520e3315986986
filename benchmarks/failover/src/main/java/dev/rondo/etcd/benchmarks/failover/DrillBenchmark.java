package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs all clients in one drill of the companion's program, and prints its verdicts as a table. */
public final class DrillBenchmark {
  private static final String USAGE = "This benchmark has no options.\n";

  private static final CallPace PACE = new CallPace(2, Duration.ofMillis(100));
  private static final int VALUE_BYTES = 4;

  /** Leaves out the calls that fail because the drill's process ends. */
  private static final Duration LAST_MOMENTS = Duration.ofMillis(500);

  private final Child drill;
  private final List<RemoteGroup> clients = new ArrayList<>();
  private final Map<String, List<String>> rows = new LinkedHashMap<>();

  private DrillBenchmark(Child drill) {
    this.drill = drill;
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(arguments, USAGE, DrillBenchmark::runDrill);
  }

  private static void runDrill(Path folder, List<String> options) throws IOException {
    new OptionParser(USAGE).parse(options);
    List<Contestant> contestants = contestants(folder);
    Contestant program =
        Contestant.java(
            "the drill",
            "dev.rondo.etcd.companion.program.CompanionMain",
            folder.resolve("../companion-program/target/rondo-companion-server.jar").toString());
    try (Child drill =
        Child.start(
            program,
            List.of("-XX:TieredStopAtLevel=1"),
            "drill",
            "--listen-client-urls=http://127.0.0.1:0",
            "--wait=1m",
            "--clients=" + contestants.size())) {
      new DrillBenchmark(drill).run(contestants);
    }
  }

  private static List<Contestant> contestants(Path folder) throws IOException {
    return Contestant.withGo(
        folder,
        "faults",
        Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", "rondo.RondoUnderFaults"),
        Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"),
        Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmUnderFaults"),
        new Contestant("Python etcd3", folder.resolve("peers/python/faults.py"), List.of(), false));
  }

  private void run(List<Contestant> contestants) throws IOException {
    List<String> endpoints = List.of(skipTo("endpoints")[1].split(",", -1));
    var access = new ClientAccess(endpoints, Optional.empty(), Optional.empty(), Optional.empty());
    List<ClientProcess> processes = new ArrayList<>();
    try {
      // One by one, because the drill numbers its clients in the order of their first calls.
      for (Contestant contestant : contestants) {
        ClientProcess process = ClientProcess.start(contestant);
        processes.add(process);
        RemoteGroup client = process.open(1, VALUE_BYTES, access);
        clients.add(client);
        var unused = client.connect();
        client.call(CalledOperation.READ, PACE);
        client.call(CalledOperation.WRITE, PACE);
      }
      readVerdicts();
      countErrors(System.nanoTime() - LAST_MOMENTS.toNanos());
    } finally {
      processes.forEach(ClientProcess::close);
    }
    var table =
        new MarkdownTable(List.of("fault"), contestants.stream().map(Contestant::name).toList());
    rows.forEach((title, cells) -> table.row(List.of(title), cells));
    System.out.print(table);
  }

  private void readVerdicts() throws IOException {
    List<String> header = List.of(skipTo("fault"));
    for (String[] row = nextRow(); row.length == header.size(); row = nextRow()) {
      String slowCalls = row[header.indexOf("slow calls")];
      addCell(
          row[0],
          "%s %s / %s / %s%s"
              .formatted(
                  row[header.indexOf("verdict")].replace("FAIL", "**FAIL**"),
                  row[header.indexOf("no success")].replace(" s", ""),
                  row[header.indexOf("longest call")].replace(" s", ""),
                  row[header.indexOf("failed")],
                  slowCalls.equals("-") ? "" : "; " + slowCalls));
    }
  }

  /** Adds what no server can see. */
  private void countErrors(long until) throws IOException {
    for (RemoteGroup client : clients) {
      List<TimedCall> calls = client.stop().stream().filter(call -> call.end() < until).toList();
      long errors = calls.stream().filter(call -> !call.hasSucceeded()).count();
      addCell("errors in the program", errors + " of " + calls.size() + " calls");
    }
  }

  private String[] skipTo(String firstCell) throws IOException {
    String[] row = nextRow();
    while (!row[0].equals(firstCell)) {
      row = nextRow();
    }
    return row;
  }

  private String[] nextRow() throws IOException {
    String line = drill.answer();
    System.err.println(line);
    return line.strip().split(" {2,}", -1);
  }

  private void addCell(String row, String cell) {
    rows.computeIfAbsent(row, unused -> new ArrayList<>()).add(cell);
  }
}
