package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.integration.rig.ClusterTrait.QUICK_ELECTIONS;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.rig.ClientRounds;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Moves money between accounts with {@code transact}. */
@FullRun.Scenarios
@WithFaultRig
@Timeout(600)
class BankTest {
  private static final int ACCOUNTS = 100;
  private static final int CLIENTS = 16;
  private static final long OPENING_BALANCE = 1_000;

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private final AtomicLongArray received = new AtomicLongArray(ACCOUNTS);
  private List<KvClient> kvs;

  @BeforeEach
  void openAccounts() {
    rig.start(PARTITIONABLE, QUICK_ELECTIONS);
    kvs = Disturbance.survivors(rig, "accounts/", PickPolicy.values().length);
    kv(0)
        .txn(
            Txn.of(
                IntStream.range(0, ACCOUNTS)
                    .mapToObj(i -> put(i, OPENING_BALANCE))
                    .toArray(Op[]::new)));
  }

  @Test
  void appliesEachTransferOnceAndKeepsTheTotalConstantUnderFaults() {
    Random random = new Random(1);
    List<Runnable> clients = new ArrayList<>(List.of(this::audit));
    for (int i = 0; i < CLIENTS; i++) {
      KvClient kv = kv(i);
      clients.add(
          () ->
              transfer(
                  kv, random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), 1 + random.nextInt(50)));
    }

    try (ClientRounds load = new ClientRounds(clients, 2)) {
      load.awaitRounds(1);
      Disturbance.allOr(Disturbance.RESPONSES_LOST, Disturbance.of(LEADER, KILLED))
          .forEach(disturbance -> disturbance.inflict(rig, load, random));
    }

    assertBalances();
  }

  /** Reads in several calls, between which others commit. */
  private void audit() {
    long sum =
        kv(0)
            .transact(
                tx ->
                    IntStream.range(0, ACCOUNTS / 10)
                        .mapToObj(tens -> tx.get(KeyRange.prefix(Integer.toString(tens))))
                        .flatMap(List::stream)
                        .mapToLong(BankTest::balance)
                        .sum());
    assertThat(sum).isEqualTo(ACCOUNTS * OPENING_BALANCE);
  }

  @Test
  void keepsUpWithAHandWrittenLoopOnTwoContendedKeys() {
    long byHand = 0;
    long byTransact = 0;

    for (int i = 0; i < Lengths.of(2, 6); i++) {
      byHand += nanosFor(this::transferByHand);
      byTransact += nanosFor(kv -> transfer(kv, 0, 1, 1));
    }

    double ratio = (double) byHand / byTransact;
    System.out.printf(
        "[figure] %s: transact has %.2f of a compare-and-set loop's progress%n", rig, ratio);
    assertBalances();
    if (Lengths.areFull()) {
      assertThat(ratio).isGreaterThanOrEqualTo(0.5);
    }
  }

  /** Returns how long all clients take for a fixed number of transfers. */
  private long nanosFor(Consumer<KvClient> transfer) {
    List<Runnable> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(this::kv)
            .<Runnable>map(kv -> () -> transfer.accept(kv))
            .toList();
    long start = System.nanoTime();
    new ClientRounds(clients, Lengths.of(1, 10)).close();
    return System.nanoTime() - start;
  }

  private void transfer(KvClient kv, int from, int to, long amount) {
    kv.transact(
        tx -> {
          add(tx, from, -amount);
          add(tx, to, amount);
          return null;
        });
    received.addAndGet(from, -amount);
    received.addAndGet(to, amount);
  }

  private static void add(Transaction tx, int account, long amount) {
    tx.put(key(account), Long.toString(balance(tx.get(key(account)).orElseThrow()) + amount));
  }

  /** Needs one call for each attempt, because a failed one reads the accounts again. */
  private void transferByHand(KvClient kv) {
    Op read = Op.get(KeyRange.interval(key(0), key(2)));
    TxnResult last = kv.txn(Txn.of(read));
    do {
      KeyValue from = last.get(0).kvs().get(0);
      KeyValue to = last.get(0).kvs().get(1);
      last =
          kv.txn(
              Txn.when(isUnchanged(from), isUnchanged(to))
                  .then(put(0, balance(from) - 1), put(1, balance(to) + 1))
                  .orElse(read));
    } while (!last.succeeded());
    received.decrementAndGet(0);
    received.incrementAndGet(1);
  }

  private void assertBalances() {
    assertThat(kv(0).get(KeyRange.all()).kvs().stream().map(BankTest::balance))
        .isEqualTo(
            IntStream.range(0, ACCOUNTS).mapToObj(i -> OPENING_BALANCE + received.get(i)).toList());
  }

  private KvClient kv(int client) {
    return kvs.get(client % kvs.size());
  }

  private static Compare isUnchanged(KeyValue account) {
    return Compare.modRevision(account.key()).isEqualTo(account.modRevision());
  }

  private static Op put(int account, long balance) {
    return Op.put(key(account), Long.toString(balance));
  }

  private static String key(int account) {
    return String.format(Locale.ROOT, "%02d", account);
  }

  private static long balance(KeyValue account) {
    return account.value(Codec.int64());
  }
}
