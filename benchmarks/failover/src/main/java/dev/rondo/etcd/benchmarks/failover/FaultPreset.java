package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.OptionValues;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The other names of the benchmark. Each stands for some options, which those of the command line
 * override.
 */
enum FaultPreset {
  ONE_ADDRESS(
      """
      --tables=faults,cost --fronts=endpoints,dns,haproxy,gateway,nginx --security=plaintext,tls-login --rounds=1
      --faults=killed,frozen,isolated,rolling-restart,second-fault --per-role=3 --newcomers=3
      --writes-per-second=4 --reads-per-second=4"""),
  VALUE_SIZES(
      """
      --value-bytes=100,2000,20000,500000 --clients=rondo --fronts=endpoints --rounds=7
      --callers=1 --watchers=1 --holders=0 --writes-per-second=50"""),
  FAILOVER(
      """
      --clients=rondo,exactly-once,jetcd-over-rondo,jetcd-over-rondo-exactly-once,jetcd,ibm,go --fronts=endpoints
      --security=plaintext,tls --faults=killed,frozen,cut-off,rolling-restart --rounds=5 --fault-seconds=10 --after-seconds=12
      --callers=1 --watchers=0 --holders=0 --readers=4 --writers=4 --pause-millis=30 --value-bytes=100"""),
  LATE_EVENTS(
      """
      --clients=rondo,short-heartbeat,reading,jetcd-over-rondo,jetcd,go --fronts=endpoints --rounds=3
      --faults=frozen,isolated,behind,hung-disk --victims=follower --fault-seconds=6 --after-seconds=3
      --callers=0 --holders=0 --changes-per-second=20 --value-bytes=100"""),
  SLOW(
      """
      --clients=rondo,jetcd,ibm,go --alone --fronts=endpoints --rounds=3 --seconds=2 --warm-up-seconds=10 --after-seconds=3
      --faults=late,very-late,throttled,far-from-peers,distant,distant-serializable --victims=follower
      --callers=1 --watchers=0 --holders=0 --readers=4 --writers=0 --value-bytes=100"""),
  PICTURE(
      """
      --picture=docs/frozen-leader.svg --faults=leader-frozen --fronts=endpoints --rounds=1 --before-seconds=5 --after-seconds=3
      --callers=1 --watchers=0 --holders=0 --writes-per-second=10""");

  private final String options;

  FaultPreset(String options) {
    this.options = options;
  }

  List<String> options() {
    return List.of(options.split("\\s", -1));
  }

  /** Returns all presets with their options, for the usage. */
  static String describeAll() {
    return Stream.of(values())
        .map(preset -> OptionValues.word(preset) + ":\n" + preset.options.indent(2))
        .collect(Collectors.joining());
  }
}
