package dev.rondo.etcd.examples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.GroupMember;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.kv.KvClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** One of the processes that divide a fixed number of shards among them. Used by one thread. */
public final class Shards implements AutoCloseable {
  public static final String MEMBERS = "shards/members";
  public static final String OWNERS = "shards/owners/";
  public static final int COUNT = 8;

  /** What the owner of a shard does. */
  @FunctionalInterface
  public interface Work {
    /**
     * Does a short piece of the work of one shard.
     *
     * @param kv a guarded client, whose writes fail once this process has lost the shard
     * @param token a fencing token, which is larger for each new owner of the shard
     */
    void step(int shard, KvClient kv, long token);
  }

  private final CoordinationClient coordination;
  private final String name;
  private final Work work;
  private final Group group;
  private final GroupMember self;
  private final Map<Integer, HeldLock> owned = new TreeMap<>();

  /** Joins the group, under a name that no other process has. */
  public Shards(Etcd etcd, String name, Work work) {
    this.coordination = etcd.coordination().withHolderName(name);
    this.name = name;
    this.work = work;
    this.group = coordination.group(MEMBERS);
    try {
      this.self = group.join(name, "");
    } catch (RuntimeException e) {
      group.close();
      throw e;
    }
  }

  /** Arguments: the endpoints and this process's name. Each step increments a shard's counter. */
  public static void main(String[] arguments) throws InterruptedException {
    Work count =
        (shard, kv, token) -> {
          String key = "shards/counts/" + shard;
          long last = kv.get(key).map(found -> found.value(Codec.int64())).orElse(0L);
          kv.put(key, last + 1, Codec.int64());
        };
    try (Etcd etcd = Etcd.builder().endpoints(arguments[0]).build();
        Shards shards = new Shards(etcd, arguments[1], count)) {
      while (true) {
        System.out.println(arguments[1] + " owns " + shards.doRound());
        Thread.sleep(500);
      }
    }
  }

  /** Rebalances, runs one step on each owned shard, and returns the owned shards. */
  public List<Integer> doRound() {
    for (int shard = 0; shard < COUNT; shard++) {
      if (!isAssignedToMe(shard)) {
        release(shard);
        continue;
      }
      try {
        workOn(shard);
      } catch (RuntimeException e) {
        // Once the lock is gone, a write with an unknown outcome can no longer be applied.
        release(shard);
        System.out.println("shard " + shard + " has failed: " + e);
      }
    }
    return List.copyOf(owned.keySet());
  }

  /** Rendezvous hashing: the highest hash wins, so a membership change moves few shards. */
  private boolean isAssignedToMe(int shard) {
    Comparator<String> byLot =
        Comparator.comparing(
            member -> UUID.nameUUIDFromBytes((member + "/" + shard).getBytes(UTF_8)));
    // The group ignores keys that were put without a lease. If it is empty, the locks decide.
    return group.members().keySet().stream().max(byLot).orElse(name).equals(name);
  }

  /** Members see changes at different times, so the lock decides who owns a shard. */
  private void workOn(int shard) {
    Lock lock = coordination.lock(OWNERS + shard);
    if (!owned.containsKey(shard) && lock.holders().isEmpty()) { // tryAcquire always writes
      lock.tryAcquire().ifPresent(held -> take(shard, held));
    }
    HeldLock held = owned.get(shard);
    if (held != null) {
      work.step(shard, held.kv(), held.token()); // kv() throws if the lock is lost
    }
  }

  private void take(int shard, HeldLock held) {
    owned.put(shard, held);
    held.onLoss(() -> System.out.println("shard " + shard + " is lost"));
  }

  private void release(int shard) {
    Optional.ofNullable(owned.remove(shard)).ifPresent(HeldLock::close);
  }

  /** Leaves the group, so that the others take over at once. */
  @Override
  public void close() {
    List.copyOf(owned.keySet()).forEach(this::release);
    self.close();
    group.close();
  }
}
