package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.benchmarks.BenchmarkLauncher;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.MarkdownTable;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Measures what short pauses and restarts cost. Each client meets each event alone, in a new
 * cluster and a new process, so that the metrics of the members count only its requests.
 */
public final class RoutineBenchmark {
  private static final String USAGE =
      """
      options:
        --events=NAME,NAME     leader-pause, leader-cut-off, client-pause, short-pauses, leader-frozen, restarts,
                               restarts-one-address, login, login-one-address, dead-member, quiet-client.
                               All by default. The first two need root, ip and iptables
        --clients=NAME,NAME    Rondo, jetcd; both by default
        --leases=700           how many the client keeps in the first two events
        --cut-off-seconds=60   for how long it cannot reach the leader
        --restarts=10          how often each member is restarted
        --fleet=50             how many clients meet the restarts
        --bcrypt-cost=10       what a login costs etcd; each step doubles it
      """;

  private Set<RoutineEvent> events = EnumSet.allOf(RoutineEvent.class);
  private List<Contestant> clients;
  private int leases = 700;
  private Duration cutOff = Duration.ofMinutes(1);
  private int restarts = 10;
  private int fleet = 50;
  private int bcryptCost = 10;

  private RoutineBenchmark(List<String> options, List<Contestant> known) {
    clients = known;
    new OptionParser(USAGE)
        .on("--events", option -> events = option.some(RoutineEvent.class))
        .on("--clients", option -> clients = OptionValues.clients(option.list(), known))
        .on("--leases", option -> leases = option.number())
        .on("--cut-off-seconds", option -> cutOff = option.seconds())
        .on("--restarts", option -> restarts = option.number())
        .on("--fleet", option -> fleet = option.number())
        .on("--bcrypt-cost", option -> bcryptCost = option.number())
        .parse(options);
  }

  /** Runs the benchmark. The arguments are the directory of the benchmarks, and options. */
  public static void main(String[] arguments) throws Exception {
    BenchmarkLauncher.launch(
        arguments, USAGE, (folder, options) -> System.out.print(run(folder, options)));
  }

  /** Returns the table in Markdown. */
  static String run(Path folder, List<String> options) throws Exception {
    String rondo = "rondo.RondoUnderFaults";
    List<Contestant> known =
        List.of(
            Contestant.built(folder, Contestant.RONDO, "rondo-and-stub", rondo),
            Contestant.built(folder, Contestant.JETCD, "peers/jetcd", "jetcd.JetcdUnderFaults"));
    return new RoutineBenchmark(options, Contestant.withEarlierLibrary(folder, rondo, known))
        .table();
  }

  private String table() throws Exception {
    var table =
        new MarkdownTable(
            List.of("event", "figure"), clients.stream().map(Contestant::name).toList());
    for (RoutineEvent event : events) {
      List<Map<String, String>> columns = new ArrayList<>();
      for (Contestant client : clients) {
        columns.add(measure(event, client));
      }
      String title = event.toString();
      for (String figure : columns.get(0).keySet()) {
        table.row(
            List.of(title, figure),
            columns.stream().map(column -> column.getOrDefault(figure, "")).toList());
        title = "";
      }
    }
    return "Three members of " + EtcdBackend.any() + ".\n\n" + table;
  }

  private Map<String, String> measure(RoutineEvent event, Contestant client) throws Exception {
    String exactlyOnce = "-D" + Contestant.WRITES_EXACTLY_ONCE + "=" + event.isRollingRestart();
    try (FrontedCluster fronted = event.startCluster(bcryptCost);
        ClientProcess process = ClientProcess.start(client.withFlag(exactlyOnce))) {

      var turn = new RoutineTurn(fronted, event.front(), process);
      switch (event) {
        case LEADER_PAUSE -> new RenewalScenarios(turn).pauseLeader(leases);
        case LEADER_CUT_OFF -> new RenewalScenarios(turn).cutOffLeader(leases, cutOff);
        case CLIENT_PAUSE -> new RenewalScenarios(turn).pauseClient();
        case SHORT_PAUSES -> new CallScenarios(turn).pauseLeader();
        case LEADER_FROZEN -> new CallScenarios(turn).freezeLeader();
        case RESTARTS, RESTARTS_ONE_ADDRESS ->
            new LoginScenarios(turn).restartMembers(fleet, restarts);
        case LOGIN, LOGIN_ONE_ADDRESS -> new LoginScenarios(turn).freezeFollower();
        case DEAD_MEMBER -> new CallScenarios(turn).killFollower();
        case QUIET_CLIENT -> new QuietClientScenario(turn).run();
      }
      System.err.println(event + ", " + client.name() + ": " + turn.figures());
      return turn.figures();
    }
  }
}
