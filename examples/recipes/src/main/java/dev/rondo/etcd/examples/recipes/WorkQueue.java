package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.List;
import java.util.Optional;

/** A worker of a queue that loses no job. To add a job, put a key below {@link #WAITING}. */
public final class WorkQueue {
  public static final String WAITING = "jobs/waiting/";
  public static final String FAILED = "jobs/failed/";
  public static final String CLAIMS = "jobs/claims/";
  public static final String ATTEMPTS = "jobs/attempts/";
  public static final int MAX_ATTEMPTS = 5;

  /** Processes a job. May be called again for a job that it has already completed. */
  @FunctionalInterface
  public interface Handler {
    void handle(String id, Bytes job) throws Exception;
  }

  private final KvClient kv;
  private final CoordinationClient coordination;
  private final Handler handler;

  public WorkQueue(Etcd etcd, String name, Handler handler) {
    this.kv = etcd.kv();
    this.coordination = etcd.coordination().withHolderName(name);
    this.handler = handler;
  }

  /** Arguments: the endpoints and this worker's name. Each job is a number to square. */
  public static void main(String[] arguments) throws InterruptedException {
    Handler square =
        (id, job) -> {
          long number = job.as(Codec.int64());
          System.out.println("job " + id + " gives " + Math.multiplyExact(number, number));
        };
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build()) {
      WorkQueue worker = new WorkQueue(etcd, arguments[1], square);
      while (true) {
        if (!worker.doNextJob()) {
          Thread.sleep(500);
        }
      }
    }
  }

  /** Attempts the job that has waited longest. Returns whether a job has left the queue. */
  public boolean doNextJob() throws InterruptedException {
    try {
      // Counters come first, so that a new counter is never compared with an older list of jobs.
      List<KeyValue> counters = kv.get(KeyRange.prefix(ATTEMPTS), get -> get.keysOnly()).kvs();
      List<KeyValue> jobs = oldestFirst();
      deleteStaleCounters(counters, jobs);
      for (KeyValue job : jobs) {
        try (HeldLock claim = claim(job).orElse(null)) {
          if (claim != null) {
            return attempt(job, claim.kv());
          }
        } catch (EtcdException e) {
          skip("a job at " + KeyRange.key(job.key()), e); // a range prints a long key shortened
        }
      }
    } catch (EtcdException e) { // the job stays in the queue, whatever the call's outcome
      if (e.code().category() == Code.Category.CANCELLED) {
        throw e; // the thread was interrupted, or the client closed
      }
      System.out.println("trying again later: " + e.getMessage());
    }
    return false;
  }

  /** Reports an error about one key. Rethrows an error that would affect all other keys too. */
  private static void skip(String what, EtcdException e) {
    Code.Category category = e.code().category();
    if (category == Code.Category.CANCELLED || category == Code.Category.RETRY_LATER) {
      throw e;
    }
    System.out.println("skipping " + what + ": " + e.getMessage());
  }

  /** Reads the keys of all jobs. */
  private List<KeyValue> oldestFirst() {
    KeyRange jobs = KeyRange.prefix(WAITING);
    return kv.get(jobs, get -> get.sort(SortTarget.MOD, SortOrder.ASCEND).keysOnly()).kvs();
  }

  /** Deletes the counters of jobs that have expired, or were deleted or put again. */
  private void deleteStaleCounters(List<KeyValue> counters, List<KeyValue> jobs) {
    for (KeyValue count : counters) {
      if (jobs.stream().noneMatch(job -> job.modRevision().equals(count.modRevision()))) {
        try {
          kv.txn(ifUnchanged(count).then(Op.delete(count.key())));
        } catch (EtcdException e) {
          skip("a stale counter", e);
        }
      }
    }
  }

  /** Returns empty if another worker has the job. A claim expires if its worker dies. */
  private Optional<HeldLock> claim(KeyValue job) {
    Lock lock = coordination.lock(CLAIMS + id(job).utf8());
    // Reads first, because even a failed tryAcquire is a write to etcd.
    return lock.holders().isEmpty() ? lock.tryAcquire() : Optional.empty();
  }

  /** Counts the attempt before the work, because the job may be one that crashes its worker. */
  private boolean attempt(KeyValue listed, KvClient claimed) throws InterruptedException {
    TxnResult read =
        kv.txn(ifUnchanged(listed).then(Op.get(listed.key()), Op.get(counter(listed))));
    if (!read.succeeded()) {
      return false; // another worker was faster
    }
    KeyValue job = read.get(0).kvs().get(0);
    // A job that was put again has a newer revision than its counter, and so starts at zero.
    long attempts =
        read.get(1).kvs().stream()
            .filter(count -> count.modRevision().equals(job.modRevision()))
            .mapToLong(count -> count.value(Codec.int64()))
            .sum();
    if (attempts >= MAX_ATTEMPTS) {
      return setAside(job, claimed);
    }
    // Do not attach the counter to the job's lease. If they shared a lease, this worker and the
    // job's producer would each need write permission for all keys on that lease.
    Op count = Op.put(counter(job), attempts + 1, Codec.int64());
    Op moveToEnd = Op.put(job.key(), Bytes.EMPTY, put -> put.ignoreValue().ignoreLease());
    TxnResult begun = claimed.txn(ifUnchanged(job).then(count, moveToEnd, Op.get(job.key())));
    return begun.succeeded() && run(begun.get(2).kvs().get(0));
  }

  private boolean run(KeyValue job) throws InterruptedException {
    try {
      handler.handle(id(job).utf8(), job.value());
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      System.out.println("job " + id(job).utf8() + " has failed: " + e);
      return false;
    }
    return kv.txn(removal(job)).succeeded();
  }

  private boolean setAside(KeyValue job, KvClient claimed) {
    Op keep = Op.put(Bytes.utf8(FAILED).append(id(job)), job.value());
    boolean isMoved = claimed.txn(removal(job).then(keep)).succeeded();
    if (isMoved) {
      System.out.println("job " + id(job).utf8() + " is set aside");
    }
    return isMoved;
  }

  private static Txn removal(KeyValue job) {
    return ifUnchanged(job).then(Op.delete(job.key()), Op.delete(counter(job)));
  }

  private static Txn ifUnchanged(KeyValue read) {
    return Txn.when(Compare.modRevision(read.key()).isEqualTo(read.modRevision()));
  }

  private static Bytes counter(KeyValue job) {
    return Bytes.utf8(ATTEMPTS).append(id(job));
  }

  private static Bytes id(KeyValue job) {
    return job.key().from(WAITING.length());
  }
}
