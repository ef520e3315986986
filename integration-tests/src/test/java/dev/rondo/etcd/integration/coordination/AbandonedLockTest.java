package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests locks whose holder or contender gives up, or is cut off. */
class AbandonedLockTest {
  /** Longer than a test waits, so that its end cannot pass for what the test waits for. */
  private static final Duration LONG = ofSeconds(50);

  private static Code code(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run).code();
  }

  /**
   * A frozen member may apply a request to acquire the lock when it continues, after the contender
   * has given up. Without an owner, the key would block everybody.
   */
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void aTimedOutAcquisitionThatIsAppliedLateDoesNotBlockOthers(EtcdBackend backend) {
    try (var cluster = backend.cluster().members(3).start()) {
      EtcdMember frozen = cluster.followers().get(0);
      List<String> healthy = new ArrayList<>(cluster.endpoints());
      healthy.remove(frozen.endpoint());
      List<PutRequest> puts = new CopyOnWriteArrayList<>();
      var recording =
          RequestCounter.ofMessages(
              sent ->
                  sent instanceof TxnRequest txn
                      && puts.addAll(
                          txn.getSuccessList().stream()
                              .filter(RequestOp::hasRequestPut)
                              .map(RequestOp::getRequestPut)
                              .toList()));
      try (var etcd =
              Etcd.builder()
                  .endpoints(frozen.endpoint())
                  .grpc(GrpcTuning.builder().interceptor(recording).build())
                  .build();
          var others = Etcd.builder().endpoints(healthy).build()) {
        try (HeldLock held = etcd.coordination().lock("other").acquire(LONG)) {
          assertThat(held.isHeld()).isTrue();
        }

        frozen.pause();
        assertThat(code(() -> etcd.coordination().lock("lock").acquire(ofMillis(300))))
            .isEqualTo(Code.DEADLINE_EXCEEDED);
        etcd.connection().replaceEndpoints(healthy);

        PutRequest late = puts.get(puts.size() - 1);
        LeaseId lease = LeaseId.of(late.getLease());
        Bytes key = Bytes.utf8(late.getKey().toStringUtf8());
        assertThat(key.utf8()).startsWith("lock/");
        for (int i = 0; i < 2; i++) { // the first one may be removed by the first deletion
          others.kv().put(key, Bytes.EMPTY, put -> put.lease(lease)); // as the member would
          await().until(() -> others.kv().get(key).isEmpty());
        }
        others.coordination().lock("lock").acquire(LONG).close();
        frozen.resume();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void acquisitionsThatTimeOutDuringAStallLeaveNoWatch(EtcdBackend backend) {
    try (var cluster = backend.cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      EtcdMember member = cluster.member(0);
      Lock lock = etcd.coordination().withTtl(LONG).lock("lock");
      lock.acquire(LONG).close();

      member.pause();
      Stream.generate(() -> lock.acquireAsync(ofMillis(200)))
          .limit(20)
          .toList()
          .forEach(attempt -> assertThat(attempt).failsWithin(LONG));
      member.resume();

      try (HeldLock held = lock.acquire(LONG)) { // keeps the session in use, and has one watch
        await()
            .during(ofSeconds(1))
            .until(() -> member.metrics().contains("\netcd_debugging_mvcc_watcher_total 1\n"));
      }
    }
  }

  @FullRun.Scenarios // the holder must keep a lease of three seconds
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
  void aFrozenProcessSeesAtOnceThatItHasLostTheLock(EtcdBackend backend) throws IOException {
    try (var cluster = backend.cluster().members(3).start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Process holder = JavaProgram.prepare(FrozenHolderProgram.class, cluster.endpoints()).start();
      try (var output = holder.inputReader();
          var input = holder.outputWriter()) {
        assertThat(output.readLine()).isEqualTo("held");
        assertThat(ask(input, output)).isEqualTo("true written 0");

        Command.signal(holder, "STOP");
        HeldLock next = etcd.coordination().lock(FrozenHolderProgram.LOCK).acquire(LONG);
        next.kv().put(FrozenHolderProgram.GUARDED, "by the next one");
        Command.signal(holder, "CONT");

        assertThat(ask(input, output)).startsWith("false GUARD_FAILED");
        await().until(() -> ask(input, output).equals("false GUARD_FAILED 1"));
        next.close();
        assertThat(ask(input, output)).isEqualTo("false GUARD_FAILED 1");
      } finally {
        holder.destroyForcibly();
      }
      assertThat(etcd.kv().get(FrozenHolderProgram.GUARDED).orElseThrow().value().utf8())
          .isEqualTo("by the next one");
    }
  }

  private static String ask(BufferedWriter input, BufferedReader output) throws IOException {
    input.write("\n");
    input.flush();
    return output.readLine();
  }

  /** A holder reads a set and is frozen until its session is over. Then it writes the set back. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyGuardedWritesProtectTheNextHolder(boolean isGuarded) {
    try (var cluster = EtcdBackend.any().cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      CoordinationClient coordination = etcd.coordination();
      Session session = coordination.session(ofSeconds(10));
      HeldLock frozen = coordination.with(session).lock("lock").acquire(LONG);
      KvClient kv = isGuarded ? frozen.kv() : etcd.kv();
      String before = kv.get("set").map(found -> found.value().utf8()).orElse("");

      session.close();
      try (HeldLock next = coordination.lock("lock").acquire(LONG)) {
        next.kv().put("set", before + " next");
      }
      if (isGuarded) {
        assertThat(code(() -> kv.put("set", before + " frozen"))).isEqualTo(Code.GUARD_FAILED);
      } else {
        kv.put("set", before + " frozen");
      }

      assertThat(etcd.kv().get("set").orElseThrow().value().utf8())
          .isEqualTo(isGuarded ? " next" : " frozen");
    }
  }

  /** The watch for the predecessor ends with an error if its history is compacted. */
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void acquiresTheLockAlthoughTheReleaseWasCompacted(EtcdBackend backend) {
    try (var cluster = backend.cluster().proxied().start();
        var direct = Etcd.builder().endpoints(cluster.member(0).directEndpoint()).build();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      HeldLock held = direct.coordination().lock("lock").acquire(LONG);
      CompletableFuture<HeldLock> waiting = etcd.coordination().lock("lock").acquireAsync(LONG);
      await().until(() -> direct.kv().get(KeyRange.prefix("lock/")).count() == 2);

      cluster.member(0).proxy().refuse();
      held.close();
      direct.kv().compact(direct.kv().put("later", "").header().revision());
      cluster.member(0).proxy().accept();

      waiting.join().close();
    }
  }
}
