package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time what a waiting transaction takes from the commit before its turn. */
class TransactTurnsTest {
  private static final String KEY = "app/key";
  private static final TurnCode INCREMENT = TransactTurnsTest::increment;

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final RequestCounter reads = RequestCounter.ofMessages(TransactTurnsTest::readsTheKey);
  private final SimulatedProcess process = cluster.newProcess();
  private final KvClient kv =
      KvClient.over(
          cluster.connect(
              process, Connection.builder().grpc(GrpcTuning.builder().interceptor(reads).build())));
  private final KvClient otherClient =
      KvClient.over(cluster.connect(process, Connection.builder()));

  /**
   * What a transaction does in its turn. {@code key} is {@link #KEY} in the transaction's
   * namespace.
   */
  private interface TurnCode {
    Object run(Transaction tx, String key);
  }

  private static boolean readsTheKey(Object request) {
    return request instanceof TxnRequest txn
        ? txn.getSuccessList().stream()
            .map(RequestOp::getRequestRange)
            .anyMatch(TransactTurnsTest::readsTheKey)
        : request instanceof RangeRequest get && get.getKey().toStringUtf8().equals(KEY);
  }

  private static long increment(Transaction tx, String key) {
    long next = tx.get(key).map(found -> found.value(Codec.int64())).orElse(0L) + 1;
    tx.put(key, Long.toString(next));
    return next;
  }

  private static String read(Transaction tx, String key) {
    return tx.get(key).orElseThrow().value().utf8();
  }

  /**
   * Sets the key to 1, and starts one transaction for each turn while that commit is in flight.
   * Every other transaction uses a namespace. Returns the results in the order of the turns.
   */
  private List<CompletableFuture<TransactResult<Object>>> takeTurns(
      KvClient client, TurnCode firstRun, List<TurnCode> turns) {
    List<CompletableFuture<TransactResult<Object>>> started = new ArrayList<>();
    List<Integer> order = new ArrayList<>();
    Set<Integer> haveRun = new HashSet<>();
    kv.transact(
        first -> {
          increment(first, KEY);
          while (started.size() < turns.size()) {
            int number = started.size();
            String key = number % 2 == 0 ? KEY : "key";
            KvClient own = number % 2 == 0 ? client : client.namespace("app/");
            started.add(
                own.async()
                    .transactWithRevision(
                        tx -> {
                          if (haveRun.add(number)) {
                            return firstRun.run(tx, key);
                          }
                          if (!order.contains(number)) {
                            order.add(number);
                          }
                          return turns.get(order.indexOf(number)).run(tx, key);
                        }));
          }
          return null;
        });
    cluster.runUntil("all turns", () -> started.stream().allMatch(CompletableFuture::isDone));
    return order.stream().map(started::get).toList();
  }

  private List<CompletableFuture<TransactResult<Object>>> takeTurns(TurnCode... turns) {
    return takeTurns(kv, INCREMENT, List.of(turns));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyEveryEighthWaitingTransactionReadsAgain(boolean isExactlyOnce) {
    KvClient client = kv.with(call -> call.exactlyOnce(isExactlyOnce));

    var sums = takeTurns(client, INCREMENT, Collections.nCopies(24, INCREMENT));

    assertThat(sums.stream().map(sum -> sum.join().value())).hasSize(24).doesNotHaveDuplicates();
    assertThat(otherClient.get(KEY).orElseThrow().value().utf8()).isEqualTo("25");
    assertThat(reads.count()).as("25 first runs, and three turns").isEqualTo(25 + 3);
  }

  @Test
  void theNextTurnSeesWhatEtcdStoresAfterPutsAndDeletesInAnyNamespace() {
    List<Optional<KeyValue>> seen = new ArrayList<>();
    List<String> names = new ArrayList<>();
    List<TurnCode> turns = new ArrayList<>();
    for (String step : List.of("put", "put", "delete", "put", "delete put", "other", "put")) {
      turns.add(
          (tx, key) -> {
            seen.add(tx.get(key));
            names.add(key);
            if (step.contains("delete")) {
              tx.delete(KeyRange.prefix(key));
            }
            tx.put(step.contains("put") ? key : "other", step);
            return step;
          });
    }

    var commits = takeTurns(kv, INCREMENT, turns);

    assertThat(reads.count()).as("eight first runs, and one turn").isEqualTo(8 + 1);
    for (int i = 1; i < turns.size(); i++) {
      var previous = commits.get(i - 1).join().revision();
      KvClient own = names.get(i).equals(KEY) ? otherClient : otherClient.namespace("app/");
      assertThat(seen.get(i)).isEqualTo(own.get(names.get(i), get -> get.revision(previous)));
    }
  }

  @Test
  void aCommitThatWasSentBeforeATransactionWaitedDoesNotHideLaterWrites() {
    TurnCode overwritesTheCommit =
        (tx, key) -> {
          increment(tx, key);
          while (otherClient.get(KEY).isEmpty()) {
            process.work(Duration.ofMillis(1));
          }
          return otherClient.put(KEY, "99");
        };

    var results = takeTurns(kv, overwritesTheCommit, List.of(TransactTurnsTest::read));

    assertThat(results.get(0).join().value()).isEqualTo("99");
  }

  @Test
  void anotherClientsWriteAfterThePreviousCommitIsAConflictAndNotPartOfTheSnapshot() {
    List<String> seen = new ArrayList<>();

    var results =
        takeTurns(
            INCREMENT,
            (tx, key) -> {
              if (seen.isEmpty()) {
                otherClient.txn(Txn.of(Op.put(KEY, "50"), Op.put(KEY + "2", "")));
              }
              seen.add(read(tx, key) + " " + tx.get(key + "2").isPresent());
              return increment(tx, key);
            });

    assertThat(seen).containsExactly("2 false", "50 true");
    assertThat(results.get(1).join().value()).isEqualTo(51L);
  }

  @Test
  void aFailedCommitHandsNothingOn() {
    var results =
        takeTurns(
            (tx, key) -> {
              tx.put(key, read(tx, key) + "7", LeaseId.of(404));
              return "";
            },
            TransactTurnsTest::read);

    assertThatThrownBy(results.get(0)::join).hasMessageContaining("lease");
    assertThat(results.get(1).join().value()).isEqualTo("1");
  }

  @Test
  void codeThatOnlyReadsInItsTurnReturnsThePreviousCommitWithItsRevision() {
    var results = takeTurns(INCREMENT, TransactTurnsTest::read);

    assertThat(results.get(1).join())
        .isEqualTo(new TransactResult<>("2", results.get(0).join().revision()));
    assertThat(reads.count()).as("three first runs, and one turn").isEqualTo(3 + 1);
  }
}
