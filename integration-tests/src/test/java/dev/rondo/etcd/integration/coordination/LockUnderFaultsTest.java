package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.FaultSchedule;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients add elements to a set that is the value of one key, under a lock, while members fail and
 * sessions end in the middle of a change.
 */
@FullRun.Scenarios
@WithFaultRig
@Timeout(600)
class LockUnderFaultsTest {
  private static final int CLIENTS = 5;
  private static final String SET = "set";

  @Parameter @AutoClose FaultRig rig;

  private final Set<String> added = ConcurrentHashMap.newKeySet();
  private final AtomicInteger elements = new AtomicInteger();

  static long[] seeds() {
    return LongStream.rangeClosed(1, Lengths.of(2, 20)).toArray();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noUpdateIsLostAndOneHolderWritesAtATime(long seed) {
    rig.start(PARTITIONABLE);
    Random random = new Random(seed);
    List<Runnable> steps = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Etcd client = rig.connect(i % 2 == 0 ? PickPolicy.ROUND_ROBIN : PickPolicy.LEADER_FIRST);
      Random own = new Random(random.nextLong());
      steps.add(() -> addElement(client.coordination(), own));
    }
    KvClient kv = rig.clients().get(0).kv();
    Revision start = kv.put(SET, "").header().revision();

    new FaultSchedule(rig, random).run(ofSeconds(Lengths.of(10, 30)), steps);

    Set<String> found = Stream.of(value(kv).split(" ", -1)).collect(toSet());
    System.out.printf("[figure] %s, seed %d: %d elements%n", rig, seed, added.size());
    assertThat(added).isNotEmpty();
    assertThat(found).containsAll(added);
    assertThat(holders(kv, start)).isSorted();
  }

  private void addElement(CoordinationClient coordination, Random random) {
    String element = "e" + elements.incrementAndGet();
    try (Session session = coordination.session(ofSeconds(3));
        HeldLock held = coordination.with(session).lock("lock").acquire(ofSeconds(20))) {
      KvClient kv = held.kv();
      String before = value(kv);
      if (random.nextInt(10) == 0) { // as if this process were frozen for a while
        session.close();
        Sleep.of(ofMillis(random.nextInt(500)));
      }
      kv.put(SET, before + " " + element, put -> put.prevKv());
      kv.put("holder", Long.toString(held.token()));
      added.add(element);
    } catch (EtcdException e) {
      // A write with an unknown outcome may come late, but not after the lock was released.
    }
  }

  private static String value(KvClient kv) {
    return kv.get(SET).orElseThrow().value().utf8();
  }

  /** Returns the tokens of the lock's holders, in the order in which their writes were applied. */
  private static List<Long> holders(KvClient kv, Revision start) {
    Revision last = kv.get("holder").orElseThrow().modRevision();
    return RecordedEvents.replay(kv, KeyRange.key("holder"), start, last).stream()
        .map(put -> Long.parseLong(((WatchEvent.Put) put).kv().value().utf8()))
        .toList();
  }
}
