package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.benchmarks.OptionParser;
import dev.rondo.etcd.benchmarks.OptionValues;
import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontSecurity;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a run, parsed from the command line. They do not change after the constructor.
 */
final class FaultSettings {
  static final String USAGE =
      """
      what is measured:
        --faults=killed,frozen,isolated,rolling-restart
                                    also stopped, crashed, cut-off, disconnected, late, very-late, throttled, far-from-peers, behind,
                                    hung-disk, second-fault, distant, distant-serializable. isolated, far-from-peers, behind and
                                    second-fault need root, ip and iptables, and hung-disk needs strace
        --victims=follower,leader   whom a fault hits, unless it says so itself, as leader-frozen does
        --clients=rondo,jetcd,go    also exactly-once, short-heartbeat, reading, jetcd-over-rondo, jetcd-over-rondo-exactly-once, ibm
        --policies=NAME,NAME        adds Rondo with each of these pick policies, such as LEADER_FOR_WRITES
        --exactly-once              lets Rondo write exactly once
        --fronts=endpoints,gateway  also dns, haproxy, nginx
        --security=plaintext        also tls, tls-login
        --distance-millis=0         the round trip between clients and members
        --alone                     gives each library a cluster of its own, one after the other
      the clients of each library, for each front and size:
        --callers=3 --watchers=6 --holders=6
                                    how many call, watch, and hold a lease and a lock. --per-role=N sets all three
        --ttl-seconds=5             the TTL of these leases and locks
        --newcomers=0               how many clients of Rondo are built during a fault
        --value-bytes=2000          the sizes of the values
        --writes-per-second=20 --reads-per-second=10
                                    the fixed rates of one caller; the other callers have a tenth of them
        --bytes-per-second=2000000  lowers each of these rates for large values
        --writers=N --readers=N     in place of a fixed rate, threads of each caller that make one call at a time
        --pause-millis=0            the pause of such a thread after each call
        --changes-per-second=4      how often the watched key is written
      times:
        --rounds=9                  how often each fault is measured; ranking needs six
        --warm-up-seconds=5         how long the clients work before the fault of a first round that does not count
        --before-seconds=3 --fault-seconds=8 --after-seconds=10
                                    the parts of a round. --seconds=N lets rates count for N s before and in the fault.
                                    Leases are counted at the end. A leader that was frozen can still revoke them 7 s after it resumes
      output:
        --tables=faults             also cost: the connections of idle watchers,
        --start-seconds=5           in this time after their start,
        --idle-seconds=10           and in this time after that
        --picture=FILE              draws the calls of the last round of leader-frozen
        --show-failures             prints the last failures of the calls to standard error
      --rows is another spelling of --faults, --transport of --security, and --sizes of --value-bytes.

      The other names of this benchmark, and --preset=NAME, stand for these options:
      """
          + FaultPreset.describeAll();

  /** The parts of the benchmark. */
  enum FaultPart {
    FAULTS,
    COST
  }

  final List<FaultScenario> scenarios;
  Set<FaultClient> clients = EnumSet.of(FaultClient.RONDO, FaultClient.JETCD, FaultClient.GO);
  Set<PickPolicy> policies = Set.of();
  boolean writesExactlyOnce;
  Set<FrontKind> fronts = EnumSet.of(FrontKind.ENDPOINTS, FrontKind.GATEWAY);
  Set<FrontSecurity> securities = EnumSet.of(FrontSecurity.PLAINTEXT);
  Duration distance = Duration.ZERO;
  boolean isAlone;
  int callers = 3;
  int watchers = 6;
  int holders = 6;
  Duration ttl = Duration.ofSeconds(5);
  int newcomers;
  List<Integer> sizes = List.of(2_000);
  int changesPerSecond = 4;
  int rounds = 9;
  Duration warmUp = Duration.ofSeconds(5);
  Duration before = Duration.ofSeconds(3);
  Duration length = Duration.ofSeconds(8);
  Duration after = Duration.ofSeconds(10); // outlasts etcd's request timeout of 7 s
  Set<FaultPart> parts = EnumSet.of(FaultPart.FAULTS);
  Duration start = Duration.ofSeconds(5);
  Duration idle = Duration.ofSeconds(10);
  Optional<Path> picture = Optional.empty();
  boolean showsFailures;

  private OptionValues faults =
      new OptionValues("--faults", "killed,frozen,isolated,rolling-restart");
  private Set<MemberRole> victims = EnumSet.allOf(MemberRole.class);
  private CallDemand writes = new CallDemand(0, 20);
  private CallDemand reads = new CallDemand(0, 10);
  private int bytesPerSecond = 2_000_000;
  private Duration pause = Duration.ZERO;

  /** Threads or a fixed rate. With neither, there are no such calls. */
  private record CallDemand(int threads, int perSecond) {}

  /** Parses the options. An invalid one causes an {@link IllegalArgumentException}. */
  FaultSettings(List<String> options) {
    parser().parse(options);
    scenarios = ScenarioNames.parse(faults, victims);
    require(
        !scenarios.isEmpty() && callers + watchers + holders + newcomers > 0,
        "these options leave nothing to measure: " + options);
    require(watchers > 0 || !parts.contains(FaultPart.COST), "--tables=cost needs watchers");
    require(
        !fronts.contains(FrontKind.DNS) || clients.stream().allMatch(FaultClient::resolvesName),
        "--fronts=dns works only with Rondo, jetcd and Go");
    require(
        picture.isEmpty()
            || (scenarios.equals(
                    List.of(new FaultScenario.SingleFault(MemberRole.LEADER, Fault.FROZEN)))
                && fronts.size() * sizes.size() == 1
                && !isAlone),
        "--picture needs --faults=leader-frozen, one front, one size, and all clients at once");
    requireFor(
        options, "--pause-millis", reads.threads + writes.threads > 0, "--readers or --writers");
    requireFor(options, "--policies", clients.contains(FaultClient.RONDO), "--clients=rondo");
    requireFor(options, "--ttl-seconds", holders > 0, "holders");
    requireFor(options, "--start-seconds", parts.contains(FaultPart.COST), "--tables=cost");
    requireFor(options, "--idle-seconds", parts.contains(FaultPart.COST), "--tables=cost");
  }

  private OptionParser parser() {
    return new OptionParser(USAGE)
        .on(
            "--preset",
            option ->
                option.some(FaultPreset.class).forEach(preset -> parser().parse(preset.options())))
        .on("--faults", option -> faults = option)
        .on("--victims", option -> victims = option.some(MemberRole.class))
        .on("--clients", option -> clients = option.some(FaultClient.class))
        .on("--policies", option -> policies = option.some(PickPolicy.class))
        .flag("--exactly-once", () -> writesExactlyOnce = true)
        .on("--fronts", option -> fronts = option.some(FrontKind.class))
        .on("--security", option -> securities = option.some(FrontSecurity.class))
        .on("--distance-millis", option -> distance = Duration.ofMillis(option.count()))
        .flag("--alone", () -> isAlone = true)
        .on("--callers", option -> callers = option.count())
        .on("--watchers", option -> watchers = option.count())
        .on("--holders", option -> holders = option.count())
        .on("--per-role", option -> callers = watchers = holders = option.number())
        .on("--ttl-seconds", option -> ttl = option.seconds())
        .on("--newcomers", option -> newcomers = option.count())
        .on("--value-bytes", option -> sizes = option.numbers())
        .on("--writes-per-second", option -> writes = new CallDemand(0, option.count()))
        .on("--reads-per-second", option -> reads = new CallDemand(0, option.count()))
        .on("--bytes-per-second", option -> bytesPerSecond = option.number())
        .on("--writers", option -> writes = new CallDemand(option.count(), 0))
        .on("--readers", option -> reads = new CallDemand(option.count(), 0))
        .on("--pause-millis", option -> pause = Duration.ofMillis(option.count()))
        .on("--changes-per-second", option -> changesPerSecond = option.number())
        .on("--rounds", option -> rounds = option.number())
        .on("--warm-up-seconds", option -> warmUp = option.seconds())
        .on("--before-seconds", option -> before = option.seconds())
        .on("--fault-seconds", option -> length = option.seconds())
        .on("--after-seconds", option -> after = option.seconds())
        .on("--seconds", option -> before = length = option.seconds().plus(TimeSpan.SETTLING))
        .on("--tables", option -> parts = option.some(FaultPart.class))
        .on("--start-seconds", option -> start = option.seconds())
        .on("--idle-seconds", option -> idle = option.seconds())
        .on("--picture", option -> picture = Optional.of(Path.of(option.value())))
        .flag("--show-failures", () -> showsFailures = true)
        .alias("--rows", "--faults")
        .alias("--transport", "--security")
        .alias("--sizes", "--value-bytes");
  }

  private static void requireFor(
      List<String> options, String name, boolean hasEffect, String needed) {
    require(
        hasEffect || options.stream().noneMatch(option -> option.startsWith(name)),
        name + " needs " + needed);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns when a caller makes such calls, if it makes any. */
  Optional<CallPace> pace(CalledOperation operation, int valueBytes, boolean isBusy) {
    CallDemand demand = operation == CalledOperation.WRITE ? writes : reads;
    if (demand.perSecond == 0) {
      return Optional.of(new CallPace(demand.threads, pause)).filter(pace -> pace.threads() > 0);
    }
    int perSecond = Math.min(demand.perSecond, bytesPerSecond / valueBytes);
    return Optional.of(CallPace.perSecond(Math.max(1, isBusy ? perSecond : perSecond / 10)));
  }
}
