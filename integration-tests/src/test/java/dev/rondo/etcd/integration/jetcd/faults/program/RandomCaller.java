package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes random calls, one at a time, with keys and leases of its own. So each result is determined
 * as long as no write has failed.
 */
final class RandomCaller implements Actor {
  private final Stage stage;
  private final String name;
  private final Random random;
  private long lease;
  private long spareLease;
  private int calls;

  RandomCaller(Stage stage, String name, long seed) {
    this.stage = stage;
    this.name = name;
    this.random = new Random(seed);
  }

  @Override
  public void take(RoundStep step) {
    if (step == RoundStep.OPEN) {
      lease = stage.lease();
      spareLease = stage.lease();
    }
    if (step == RoundStep.CHECK) {
      readAll();
      return;
    }
    for (int left = step == RoundStep.DURING ? 1 : 2; left > 0; left--) {
      callAtRandom();
    }
  }

  private void callAtRandom() {
    Lease leases = stage.client().getLeaseClient();
    ByteSequence key = randomKey();
    switch (random.nextInt(14)) {
      case 0, 1, 2 -> put(key, PutOption.builder());
      case 3 -> put(key, PutOption.builder().withLeaseId(lease));
      case 4, 5 -> delete(key);
      case 6, 7 -> txn(key, randomKey());
      case 8 -> call(Topic.GET, () -> stage.kv().get(key), got -> texts(got.getKvs()));
      case 9 -> readAll();
      case 10 -> call(Topic.GRANT, () -> leases.grant(60), granted -> granted.getTTL());
      case 11 -> call(Topic.REVOKE, () -> leases.revoke(spareLease), revoked -> "revoked");
      case 12 ->
          call(Topic.KEEP_ALIVE_ONCE, () -> leases.keepAliveOnce(lease), kept -> kept.getTTL());
      default ->
          call(
              Topic.TIME_TO_LIVE,
              () -> leases.timeToLive(lease, LeaseOption.DEFAULT),
              left -> left.getGrantedTTL());
    }
  }

  private void put(ByteSequence key, PutOption.Builder option) {
    call(
        Topic.PUT,
        () -> stage.kv().put(key, value(), option.withPrevKV().build()),
        put -> texts(put.hasPrevKv() ? List.of(put.getPrevKv()) : List.of()));
  }

  private void delete(ByteSequence key) {
    call(
        Topic.DELETE,
        () -> stage.kv().delete(key, DeleteOption.builder().withPrevKV(true).build()),
        deleted -> deleted.getDeleted() + " " + texts(deleted.getPrevKvs()));
  }

  private void txn(ByteSequence compared, ByteSequence changed) {
    Txn txn =
        stage
            .kv()
            .txn()
            .If(new Cmp(compared, Cmp.Op.LESS, CmpTarget.version(1 + random.nextInt(2))))
            .Then(Op.put(changed, value(), PutOption.DEFAULT), Op.get(changed, GetOption.DEFAULT))
            .Else(Op.get(changed, GetOption.DEFAULT), Op.delete(changed, DeleteOption.DEFAULT));
    call(
        Topic.TXN,
        txn::commit,
        done -> done.isSucceeded() + " " + texts(done.getGetResponses().get(0).getKvs()));
  }

  private void readAll() {
    call(Topic.GET, () -> stage.kv().get(key(""), Stage.PREFIX), got -> texts(got.getKvs()));
  }

  private <T> void call(
      Topic topic, Supplier<CompletableFuture<T>> call, Function<T, Object> text) {
    var unused = stage.notebook().call(name + ": call " + ++calls, topic, call, text);
  }

  private ByteSequence randomKey() {
    return key(random.nextBoolean() ? "a" : "b");
  }

  private ByteSequence key(String last) {
    return stage.key(WatchedMirror.KEYS + name + "/" + last);
  }

  private ByteSequence value() {
    return Stage.bytes(Integer.toString(random.nextInt(1000)));
  }

  private List<String> texts(List<KeyValue> kvs) {
    return kvs.stream()
        .map(
            kv ->
                "%s=%s version %d%s"
                    .formatted(
                        kv.getKey().substring(key("").size()),
                        kv.getValue(),
                        kv.getVersion(),
                        kv.getLease() == lease ? " leased" : ""))
        .toList();
  }
}
