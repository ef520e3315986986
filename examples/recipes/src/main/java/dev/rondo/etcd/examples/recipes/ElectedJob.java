package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import java.time.Duration;

/** Bills the open orders. Many processes may run this job, and one of them works at a time. */
public final class ElectedJob {
  private static final String OPEN = "orders/open/";
  private static final String BILLED = "orders/billed/";

  private final Etcd etcd;
  private final String name;

  public ElectedJob(Etcd etcd, String name) {
    this.etcd = etcd;
    this.name = name;
  }

  /** Arguments: the endpoints and this process's name. */
  public static void main(String[] arguments) throws InterruptedException {
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build()) {
      new ElectedJob(etcd, arguments[1]).run();
    }
  }

  /** Joins the election, and bills orders while this process is the leader, until interrupted. */
  public void run() throws InterruptedException {
    etcd.coordination()
        .withTtl(Duration.ofSeconds(10)) // how long the others wait for a leader that has crashed
        .election("locks/billing")
        .leadRepeatedly(name, leadership -> work(leadership.kv()));
  }

  /** Uses a guarded client: etcd rejects its writes once this process is no longer the leader. */
  private void work(KvClient kv) throws InterruptedException {
    System.out.println(name + " leads");
    while (true) {
      for (KeyValue order : kv.get(KeyRange.prefix(OPEN), get -> get.limit(100)).kvs()) {
        bill(kv, order);
      }
      Thread.sleep(500); // ends with an interrupt if the leadership is lost
    }
  }

  /** Both writes are applied or neither is, so the next leader sees which orders are left. */
  private void bill(KvClient kv, KeyValue order) {
    Bytes id = order.key().from(OPEN.length());
    Txn move =
        Txn.when(Compare.modRevision(order.key()).isEqualTo(order.modRevision()))
            .then(Op.delete(order.key()), Op.put(Bytes.utf8(BILLED).append(id), order.value()));
    if (kv.txn(move).succeeded()) {
      System.out.println(name + " has billed order " + id.utf8());
    }
  }
}
