package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.Lineup;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.RoundResults;
import dev.rondo.etcd.benchmarks.Spread;
import dev.rondo.etcd.benchmarks.TurnSettings;
import dev.rondo.etcd.benchmarks.load.DataSet.KeyShape;
import dev.rondo.etcd.benchmarks.load.Job;
import dev.rondo.etcd.benchmarks.load.Job.Api;
import dev.rondo.etcd.benchmarks.load.Job.Feature;
import dev.rondo.etcd.benchmarks.load.Job.Pace;
import dev.rondo.etcd.benchmarks.load.LoadReport;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import dev.rondo.etcd.benchmarks.setup.ProcessorTime;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Lets the clients take turns at the jobs of each {@link ReadsTable}, with default settings. */
public final class ReadsBenchmark {
  private static final String USAGE =
      """
      options:
        --tables=speed          speed, latency, features, memory
        --jobs=NAME,NAME        only these rows, such as get, paged-scan; all by default
        --keys=200000           the size of the large range in speed and memory
        --shapes=counters       what the keys look like: counters, uuids, paths; each gets its own tables
        --rounds=5              how often each row is measured; memory is measured once
        --round-millis=600      how long each client's turn in a row lasts, or until its first call ends
        --warm-up-millis=16000  how long each client runs a table's jobs before anything counts
        --clients=NAME,NAME     only those whose names begin like this, such as Rondo
        --profiles=FOLDER       leave a flight recording of each client there; costs time of its own
      """;

  private static final String RONDO_MAIN = "rondo.RondoUnderLoad";
  private static final String JETCD_MAIN = "jetcd.JetcdUnderLoad";
  private static final List<String> LABELS = List.of("job", "keys", "callers");

  private final TurnSettings turns = new TurnSettings(5, 600, 16_000);
  private final Lineup lineup = new Lineup();
  private Set<ReadsTable> tables = EnumSet.of(ReadsTable.SPEED);
  private Set<Feature> features = EnumSet.allOf(Feature.class);
  private Set<KeyShape> shapes = EnumSet.of(KeyShape.COUNTERS);
  private List<String> wanted = List.of("");
  private int keys = 200_000;

  /** A client, and the API through which it is called; empty for the API of each row's job. */
  private record Column(Child client, Optional<Api> api) {
    boolean isPeer() {
      return List.of(Contestant.JETCD, Contestant.IBM).contains(client.contestant().name());
    }

    @Override
    public String toString() {
      return client.contestant().name() + api.map(own -> ", " + OptionValues.word(own)).orElse("");
    }
  }

  ReadsBenchmark(List<String> options) {
    turns
        .addTo(new OptionParser(USAGE))
        .on("--tables", option -> tables = option.some(ReadsTable.class))
        .on("--jobs", option -> features = option.some(Feature.class))
        .on("--shapes", option -> shapes = option.some(KeyShape.class))
        .on("--keys", option -> keys = option.number())
        .on("--clients", option -> wanted = option.list())
        .on("--profiles", lineup::setProfiles)
        .parse(options);
  }

  /** Runs the benchmark. See {@link BenchmarkLauncher#launch} for the arguments. */
  public static void main(String[] arguments) throws InterruptedException {
    BenchmarkLauncher.launch(
        arguments,
        USAGE,
        (folder, options) -> System.out.print(new ReadsBenchmark(options).run(folder)));
  }

  /** Returns the tables in Markdown. Each table has its own cluster and JVMs. */
  String run(Path folder) throws IOException, InterruptedException {
    EtcdBackend backend = EtcdBackend.any();
    var text = new StringBuilder("Three members of %s, %s.%n".formatted(backend, turns));
    for (KeyShape shape : shapes) {
      for (ReadsTable table : tables) {
        List<Job> jobs =
            table.jobs(shape, keys).stream()
                .filter(job -> features.contains(job.feature()))
                .toList();
        List<Child> clients = new ArrayList<>();
        try (LoadedCluster cluster = new LoadedCluster(backend)) {
          try {
            jobs.stream().map(Job::data).distinct().forEach(cluster::fill);
            start(programs(folder, table), cluster, clients);
            MarkdownTable results =
                table == ReadsTable.MEMORY
                    ? measureMemory(jobs, cluster, clients)
                    : measure(table, jobs, cluster, clients);
            text.append(results.under(table.caption + "; keys are " + OptionValues.word(shape)));
          } finally {
            clients.forEach(Child::close);
          }
        }
      }
    }
    return text.toString();
  }

  private List<Contestant> programs(Path folder, ReadsTable table) throws IOException {
    Contestant rondo = Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", RONDO_MAIN);
    List<Contestant> all =
        new ArrayList<>(Contestant.withEarlierLibrary(folder, RONDO_MAIN, List.of(rondo)));
    if (table == ReadsTable.FEATURES) {
      all.add(Contestant.jetcdOverRondo(folder, JETCD_MAIN));
    }
    if (table == ReadsTable.SPEED || table == ReadsTable.FEATURES) {
      all.add(Contestant.built(folder, Contestant.JETCD, "peers/jetcd", JETCD_MAIN));
      all.add(Contestant.built(folder, Contestant.IBM, "peers/ibm", "ibm.IbmUnderLoad"));
    }
    if (table == ReadsTable.MEMORY) { // each restart would log warnings
      all.replaceAll(each -> each.withFlag("-Dorg.slf4j.simpleLogger.defaultLogLevel=error"));
    }
    return OptionValues.clients(wanted, all);
  }

  private void start(List<Contestant> programs, LoadedCluster cluster, List<Child> clients)
      throws IOException {
    String heap = "-Xmx" + (700 + keys / 600) + "m"; // room for all keys in one response
    for (Contestant program : programs) {
      clients.add(lineup.start(program.withFlag(heap), String.join(",", cluster.endpoints())));
    }
    for (Child client : clients) {
      client.answer(); // wait until it is ready
    }
  }

  private MarkdownTable measure(
      ReadsTable table, List<Job> jobs, LoadedCluster cluster, List<Child> clients)
      throws IOException, InterruptedException {
    List<Optional<Api>> apis =
        table == ReadsTable.FEATURES
            ? Arrays.stream(Api.values()).map(Optional::of).toList()
            : List.of(Optional.empty());
    List<Column> columns =
        clients.stream()
            .flatMap(client -> apis.stream().map(api -> new Column(client, api)))
            .toList();
    favourIbm(cluster, clients);
    for (Column column : columns) {
      lineup.tell("warming up " + column);
      for (Job job : jobs) {
        var unused = turn(column, job, turns.warmUpMillis() / jobs.size() / apis.size());
        if (job.pace() != Pace.FLAT_OUT) { // paced calls are too few for the JIT compiler
          Job busy = new Job(job.feature(), job.data(), job.callers(), Pace.FLAT_OUT, job.api());
          unused = turn(column, busy, turns.warmUpMillis() / jobs.size());
        }
      }
    }
    RoundResults<Job, Column, LoadReport> results = new RoundResults<>();
    ProcessorTime all = ProcessorTime.ofChildren();
    for (int round = 0; round < turns.rounds(); round++) {
      lineup.tell("round " + (round + 1) + " of " + turns.rounds());
      if (table == ReadsTable.FEATURES) {
        cluster.compact(); // only this table writes much
      }
      favourIbm(cluster, clients);
      for (Job job : jobs) {
        for (Column column : TurnSettings.order(columns, round)) {
          Optional<LoadReport> report = turn(column, job, turns.roundMillis());
          if (report.isPresent()) {
            results.add(job, column, report.get());
            all.awaitIdle();
          }
        }
      }
    }
    List<Column> used =
        columns.stream()
            .filter(column -> jobs.stream().anyMatch(job -> results.clients(job).contains(column)))
            .toList();
    return table == ReadsTable.LATENCY ? latencies(results, used) : speeds(results, used);
  }

  private static void favourIbm(LoadedCluster cluster, List<Child> clients) throws IOException {
    for (Child client : clients) {
      if (client.contestant().name().equals(Contestant.IBM)) {
        cluster.lead(Long.parseLong(client.ask("member")));
      }
    }
  }

  /** Runs one turn; empty if the client has no such API. */
  private static Optional<LoadReport> turn(Column column, Job job, int millis) throws IOException {
    String answer =
        column.client().ask("job " + millis + " " + column.api().map(job::through).orElse(job));
    return answer.equals(LoadWorker.NO_SUCH_API)
        ? Optional.empty()
        : Optional.of(LoadReport.parse(answer));
  }

  private static MarkdownTable speeds(
      RoundResults<Job, Column, LoadReport> results, List<Column> columns) {
    ToDoubleFunction<LoadReport> speed = report -> report.calls() * 1e9 / report.elapsedNanos();
    List<Object> headings = new ArrayList<>(List.of("base, per second"));
    headings.addAll(columns);
    var table = new MarkdownTable(LABELS, headings);
    for (Job job : results.rows()) {
      List<Column> peers = results.clients(job).stream().filter(Column::isPeer).toList();
      double[] base =
          (peers.isEmpty() ? columns.subList(0, 1) : peers)
              .stream()
                  .map(peer -> results.figures(job, peer, speed))
                  .reduce((one, other) -> eachRound(one, other, Math::max))
                  .orElseThrow();
      List<String> cells = new ArrayList<>();
      cells.add(MarkdownTable.figure("%,.1f", Spread.of(base).median()));
      for (Column column : columns) {
        double[] ratios = eachRound(results.figures(job, column, speed), base, (a, b) -> a / b);
        cells.add(ratios.length == 0 ? "" : Spread.of(ratios).cell("%.2f", ""));
      }
      table.row(ReadsTable.labels(job), cells);
    }
    return table;
  }

  private static double[] eachRound(double[] one, double[] other, DoubleBinaryOperator operator) {
    return IntStream.range(0, one.length)
        .mapToDouble(round -> operator.applyAsDouble(one[round], other[round]))
        .toArray();
  }

  private static MarkdownTable latencies(
      RoundResults<Job, Column, LoadReport> results, List<Column> columns) {
    var table = new MarkdownTable(LABELS, columns);
    for (Job job : results.rows()) {
      table.row(
          ReadsTable.labels(job),
          columns.stream()
              .map(column -> results.figures(job, column, report -> report.p99Nanos() / 1e6))
              .map(millis -> Spread.of(millis).cell("%.1f", " ms"))
              .toList());
    }
    return table;
  }

  /** Restarts the members before each read, because etcd is slow to return memory to the system. */
  private MarkdownTable measureMemory(List<Job> jobs, LoadedCluster cluster, List<Child> clients)
      throws IOException, InterruptedException {
    var table =
        new MarkdownTable(
            List.of("job", "keys", "client"),
            List.of("time, s", "etcd before, MB", "etcd's rise, MB", "client's heap, MB"));
    for (Job job : jobs) {
      for (Child client : clients) {
        Column column = new Column(client, Optional.empty());
        lineup.tell(job + ": " + column);
        long heap = Long.parseLong(client.ask("heap " + job)); // also warms up the client
        cluster.restart();
        var unused =
            turn(column, new Job(Feature.GET, job.data(), 1, job.pace(), job.api()), 1_000);
        ProcessorTime.ofChildren().awaitIdle();
        long[] before = cluster.memory();
        AtomicLong rise = new AtomicLong();
        var sampler = Executors.newSingleThreadScheduledExecutor();
        try {
          var sampling =
              sampler.scheduleWithFixedDelay(
                  () -> rise.accumulateAndGet(greatestRise(before, cluster.memory()), Math::max),
                  0,
                  10,
                  TimeUnit.MILLISECONDS);
          LoadReport report = turn(column, job, 0).orElseThrow();
          sampling.cancel(false);
          table.row(
              List.of(OptionValues.word(job.feature()), job.data().description(), column),
              List.of(
                  MarkdownTable.figure("%.2f", report.elapsedNanos() / 1e9 / report.calls()),
                  Arrays.stream(before).max().orElseThrow() / 1_000_000,
                  rise.get() / 1_000_000,
                  heap / 1_000_000));
        } finally {
          sampler.shutdownNow();
        }
      }
    }
    return table;
  }

  private static long greatestRise(long[] before, long[] now) {
    return IntStream.range(0, now.length).mapToLong(i -> now[i] - before[i]).max().orElseThrow();
  }
}
