package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The clients of one {@link Party} in one round. Each role has its own, because a client that calls
 * may notice a fault sooner than one that waits.
 */
final class PartyClients {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int READS_OF_A_WATCHER = 50; // per second

  private final Party party;
  private final FaultSettings settings;
  private final int watcherCount;
  private final int holderCount;
  private final List<RemoteGroup> callers = new ArrayList<>(); // one client in each
  private final List<Long> firstMembers =
      new ArrayList<>(); // who responded to each caller's first read
  private final RemoteGroup holders;
  private final RemoteGroup watchers;
  private final RemoteGroup newcomers;

  /** Opens the clients. Those of one role connect in a row, so that a round robin spreads them. */
  PartyClients(Party party, FaultSettings settings, ClientAccess access) throws IOException {
    this.party = party;
    this.settings = settings;
    watcherCount = party.client() == FaultClient.IBM ? 0 : settings.watchers;
    holderCount = party.client() == FaultClient.IBM ? 0 : settings.holders;
    for (int i = 0; i < settings.callers; i++) {
      callers.add(party.process().open(1, party.valueBytes(), access));
      firstMembers.addAll(callers.get(i).connect());
    }
    holders = party.process().open(holderCount, party.valueBytes(), access);
    holders.keep(settings.ttl);
    holders.hold(settings.ttl);
    watchers = party.process().open(watcherCount, party.valueBytes(), access);
    watchers.watch();
    newcomers = party.process().open(0, party.valueBytes(), access);
  }

  Party party() {
    return party;
  }

  /** Returns the member that gets all calls of its first caller, if the library uses only one. */
  Optional<Long> onlyMember() {
    return firstMembers.stream().findFirst().filter(any -> party.client() == FaultClient.IBM);
  }

  /**
   * Waits for an event at each watch, and starts the calls. The busy caller is one that has reached
   * {@code busyMember}, if any has.
   */
  void begin(CalledOperation read, long busyMember) throws IOException {
    Polling.await(
        "an event at each watch of " + watchers.name(),
        PATIENCE,
        () -> watchers.liveWatches() == watcherCount);
    if (party.client() == FaultClient.READING && watcherCount > 0) {
      watchers.call(CalledOperation.READ, CallPace.perSecond(READS_OF_A_WATCHER * watcherCount));
    }
    int busy = Math.max(0, firstMembers.indexOf(busyMember));
    for (int i = 0; i < callers.size(); i++) {
      for (CalledOperation operation : List.of(read, CalledOperation.WRITE)) {
        Optional<CallPace> pace = settings.pace(operation, party.valueBytes(), i == busy);
        if (pace.isPresent()) {
          callers.get(i).call(operation, pace.get());
        }
      }
    }
  }

  void addNewcomer() throws IOException {
    if (party.client().isRondo()) {
      newcomers.addNewcomer();
    }
  }

  /** See {@link Lateness#of} for the parameters. */
  Lateness events(List<Long> writes, int first) throws IOException {
    long now = System.nanoTime();
    return watcherCount == 0
        ? new Lateness(Double.NaN, 0)
        : Lateness.of(watchers.heard(), writes, first, now);
  }

  /**
   * Each holder has created one key for its lease and one for its lock, and none creates them
   * again.
   */
  PartyResult.KeyCounts countKeys(KvClient kv) {
    long appliedTwice = 0;
    for (RemoteGroup caller : callers) {
      appliedTwice +=
          kv
              .get(KeyRange.prefix(ClientGroup.writes(caller.name())), get -> get.keysOnly())
              .kvs()
              .stream()
              .filter(key -> key.version() > 1)
              .count();
    }
    return new PartyResult.KeyCounts(
        holderCount,
        holderCount - kv.get(KeyRange.prefix(ClientGroup.leases(holders.name()))).count(),
        holderCount - kv.get(KeyRange.prefix(ClientGroup.locks(holders.name()))).count(),
        appliedTwice);
  }

  /** Starts no more calls, so that nobody waits for the last ones under load. */
  void halt() throws IOException {
    for (RemoteGroup caller : callers) {
      caller.halt();
    }
  }

  /** Stops the callers, and returns all their calls. */
  List<TimedCall> stop() throws IOException {
    List<TimedCall> calls = new ArrayList<>();
    for (RemoteGroup caller : callers) {
      calls.addAll(caller.stop());
      if (settings.showsFailures) {
        caller
            .lastFailures()
            .forEach(
                failure ->
                    System.err.println(caller.name() + ", " + party.front() + ": " + failure));
      }
    }
    return calls;
  }

  List<TimedCall> firstReads() throws IOException {
    return newcomers.stop();
  }

  void close() throws IOException {
    for (RemoteGroup group :
        Stream.concat(callers.stream(), Stream.of(holders, watchers, newcomers)).toList()) {
      group.close();
    }
  }
}
