package dev.rondo.etcd.integration.futures;

import static dev.rondo.etcd.integration.futures.MethodCaller.LONG;
import static dev.rondo.etcd.integration.futures.MethodCaller.NAME;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.cluster.AsyncClusterClient;
import dev.rondo.etcd.cluster.auth.AsyncAuthClient;
import dev.rondo.etcd.cluster.maintenance.AsyncMaintenanceClient;
import dev.rondo.etcd.coordination.AsyncCoordinationClient;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.AsyncTypedKv;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseHandle;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.FakeTime;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.TxnImpl;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How to call some asynchronous methods, with all their overloads.
 *
 * @param names of the methods, separated by spaces
 * @param receivers opens what may stay held, and returns the source of a receiver for each call
 * @param handOvers how many there are before the call waits for good; unlimited if it ends
 */
record MethodCase(
    Class<?> type,
    String names,
    Function<MethodCaller, Supplier<?>> receivers,
    int handOvers,
    String variant) {
  private static final Bytes KEY = Bytes.utf8(NAME);
  private static final String WRITES =
      "put delete txn putIfAbsent compareAndSet transact transactWithRevision";

  static List<MethodCase> all() {
    return Stream.of(keys(), leases(), coordination(), cluster(), jetcd())
        .flatMap(List::stream)
        .toList();
  }

  boolean covers(Method method) {
    return method.getDeclaringClass() == type
        && List.of(names.split(" ", -1)).contains(method.getName());
  }

  private static <T> MethodCase on(
      Class<T> type, String names, Function<MethodCaller, T> receiver) {
    return onEach(
        type,
        names,
        caller -> {
          T only = receiver.apply(caller);
          return () -> only;
        });
  }

  private static MethodCase onEach(
      Class<?> type, String names, Function<MethodCaller, Supplier<?>> receivers) {
    return new MethodCase(type, names, receivers, Integer.MAX_VALUE, "");
  }

  private MethodCase as(String description) {
    return new MethodCase(type, names, receivers, handOvers, ", " + description);
  }

  private MethodCase waitingAfter(int count) {
    return new MethodCase(type, names, receivers, count, variant + ", waiting");
  }

  private static List<MethodCase> keys() {
    return List.of(
        on(
            AsyncKvClient.class,
            WRITES + " get getWithHeader compact scan children watch cache",
            caller -> plain(caller).kv().async()),
        on(AsyncKvClient.class, WRITES, MethodCase::withSlots).as("exactly once"),
        on(AsyncKvClient.class, WRITES + " get", MethodCase::batching).as("batching"),
        on(AsyncKvClient.class, "putAll", caller -> bulk(caller, Map.entry(KEY, KEY))),
        on(AsyncKvClient.class, "getAll deleteAll", caller -> bulk(caller, KEY)),
        on(
            AsyncTypedKv.class,
            "get getEntry put putIfAbsent compareAndSet update delete list page pageAfter watch cache",
            MethodCase::typed),
        on(ScanPage.class, "next", MethodCase::firstPage),
        on(KeyCache.class, "whenAtLeast", MethodCase::cache),
        on(KeyCache.class, "whenAtLeast", caller -> cache(caller.with(Revision.of(1L << 40))))
            .waitingAfter(0));
  }

  private static AsyncKvClient withSlots(MethodCaller caller) {
    KvClient kv = plain(caller).kv().with(call -> call.exactlyOnce(true));
    kv.put(NAME, "opens the slots");
    return kv.async();
  }

  private static AsyncTypedKv<String> typed(MethodCaller caller) {
    Function<Optional<String>, String> change = old -> NAME;
    TypedListener<String> listener = ignored -> {};
    Etcd etcd = plain(caller);
    caller.with(change).with(listener).with(1).with(NAME); // the last one is also the value
    return etcd.kv().async().typed(NAME, Codec.utf8());
  }

  private static AsyncKvClient batching(MethodCaller caller) {
    return plain(caller).kv().async().with(call -> call.batching(true));
  }

  private static AsyncKvClient bulk(MethodCaller caller, Object element) {
    Iterable<Object> elements = () -> List.of(element).iterator(); // not a Collection
    return plain(caller.with(Map.of(NAME, NAME)).with(List.of(NAME)).with(elements)).kv().async();
  }

  /** A key that a caller puts with its lease is not held for nobody: it knows both. */
  private static Etcd plain(MethodCaller caller) {
    return caller.with(LeaseId.NONE).etcd;
  }

  private static ScanPage firstPage(MethodCaller caller) {
    List.of("a", "b").forEach(key -> caller.etcd.kv().put(NAME + key, ""));
    return caller.etcd.kv().async().scan(KeyRange.prefix(NAME), scan -> scan.pageSize(1)).join();
  }

  private static KeyCache cache(MethodCaller caller) {
    caller.streams.add("Watch");
    return caller.etcd.kv().cache(KeyRange.prefix(NAME));
  }

  private static List<MethodCase> leases() {
    return List.of(
        on(
            AsyncLeaseClient.class,
            "grant keep selfHealing keepAliveOnce timeToLive timeToLiveWithKeys list",
            caller -> caller.etcd.leases().async()),
        on(
            AsyncLeaseClient.class,
            "revoke",
            caller -> caller.with(LeaseId.of(1)).etcd.leases().async()),
        on(KeptLease.class, "whenLost", caller -> caller.keeping().keep(LONG)).waitingAfter(0),
        onEach(LeaseHandle.class, "closeAsync", caller -> () -> caller.etcd.leases().keep(LONG)),
        onEach(
                LeaseHandle.class,
                "closeAsync",
                caller -> () -> caller.etcd.leases().selfHealing(LONG))
            .as("self-healing"),
        on(SelfHealingLease.class, "bindAsync", caller -> caller.keeping().selfHealing(LONG)),
        onEach(SelfHealingLease.class, "unbindAsync", MethodCase::withBoundKey),
        on(OutageWait.class, "start", caller -> new OutageWait(() -> false, new FakeTime()))
            .waitingAfter(0));
  }

  private static Supplier<SelfHealingLease> withBoundKey(MethodCaller caller) {
    SelfHealingLease lease = caller.keeping().selfHealing(LONG);
    return () -> {
      lease.bind(NAME, "");
      return lease;
    };
  }

  private static List<MethodCase> coordination() {
    return List.of(
        on(
            AsyncCoordinationClient.class,
            "session group",
            caller -> caller.etcd.coordination().async()),
        on(Lock.class, "acquireAsync tryAcquireAsync", MethodCase::lock),
        on(Lock.class, "acquireAsync tryAcquireAsync", caller -> lock(caller.behindAHolder()))
            .waitingAfter(2),
        on(Lock.class, "withLockAsync", caller -> lock(withWork(caller))),
        on(Lock.class, "withLockAsync", caller -> lock(withWork(caller).behindAHolder()))
            .waitingAfter(2),
        on(Election.class, "campaignAsync", MethodCase::election),
        on(Election.class, "campaignAsync", caller -> election(caller.behindAHolder()))
            .waitingAfter(2),
        onEach(HeldLock.class, "closeAsync", MethodCase::heldLocks),
        onEach(Campaign.class, "closeAsync", MethodCase::leaders),
        on(Counter.class, "addAsync", caller -> caller.etcd.coordination().counter("counter")));
  }

  private static Lock lock(MethodCaller caller) {
    return caller.coordination().lock(NAME);
  }

  /** The work has no result, so that the test does not clean up after it. */
  private static MethodCaller withWork(MethodCaller caller) {
    Function<HeldLock, CompletableFuture<Void>> work =
        held -> held.kv().async().get(NAME).thenAccept(found -> {});
    return caller.with(work);
  }

  private static Election election(MethodCaller caller) {
    return caller.coordination().election(NAME);
  }

  private static Supplier<Campaign> leaders(MethodCaller caller) {
    Election election = election(caller);
    return () -> {
      CompletableFuture<Void> leads = new CompletableFuture<>();
      Campaign campaign =
          election.startCampaign(
              NAME,
              leadership -> {
                leads.complete(null);
                new CountDownLatch(1).await();
              });
      leads.join();
      return campaign;
    };
  }

  private static Supplier<HeldLock> heldLocks(MethodCaller caller) {
    Lock lock = lock(caller);
    return () -> lock.acquire(LONG);
  }

  private static List<MethodCase> cluster() {
    return List.of(
        on(
            AsyncClusterClient.class,
            "checkQuorum list listLocally add addLearner promote update remove",
            caller -> caller.etcd.cluster().async()),
        on(
            AsyncMaintenanceClient.class,
            "status alarms disarm defragment defragmentCluster hashKv moveLeader snapshot",
            caller -> caller.etcd.maintenance().async()),
        on(
            AsyncMaintenanceClient.class,
            "statusOfMember defragmentMember hashKvOfMember snapshotOfMember",
            caller -> caller.with(MemberId.of(caller.member.id())).etcd.maintenance().async()),
        on(
            AsyncAuthClient.class,
            "enable disable status addUser addUserWithoutPassword deleteUser changePassword user"
                + " users grantRole revokeRole addRole deleteRole role roles grantPermission"
                + " revokePermission",
            caller -> caller.etcd.auth().async()));
  }

  private static List<MethodCase> jetcd() {
    Class<io.etcd.jetcd.Lock> lock = io.etcd.jetcd.Lock.class;
    Class<io.etcd.jetcd.Election> election = io.etcd.jetcd.Election.class;
    return List.of(
        on(KV.class, "get put delete compact", caller -> caller.jetcd.getKVClient()),
        onEach(Txn.class, "commit", caller -> caller.jetcd.getKVClient()::txn),
        onEach(TxnImpl.class, "commit", caller -> caller.jetcd.getKVClient()::txn),
        on(Lease.class, "grant", caller -> caller.with(LONG.toSeconds()).jetcd.getLeaseClient()),
        on(Lease.class, "revoke timeToLive keepAliveOnce", caller -> caller.jetcd.getLeaseClient()),
        on(lock, "lock unlock", caller -> withLease(caller).jetcd.getLockClient()),
        on(lock, "lock", caller -> caller.with(0L).jetcd.getLockClient()).as("without a lease"),
        on(lock, "lock", caller -> withLease(caller).behindAHolder().jetcd.getLockClient())
            .waitingAfter(2),
        on(
            election,
            "campaign proclaim resign leader",
            caller -> withLease(caller).jetcd.getElectionClient()),
        on(
                election,
                "campaign",
                caller -> withLease(caller).behindAHolder().jetcd.getElectionClient())
            .waitingAfter(2),
        on(
            Cluster.class,
            "listMember addMember promoteMember updateMember removeMember",
            caller -> caller.jetcd.getClusterClient()),
        on(
            Maintenance.class,
            "listAlarms alarmDisarm moveLeader snapshot statusMember defragmentMember hashKV",
            caller -> caller.with(caller.member.endpoint()).jetcd.getMaintenanceClient()),
        on(
            Auth.class,
            "authEnable authDisable userAdd userDelete userChangePassword userGet userList"
                + " userGrantRole userRevokeRole roleAdd roleDelete roleGet roleList"
                + " roleGrantPermission roleRevokePermission",
            caller -> caller.jetcd.getAuthClient()));
  }

  private static MethodCaller withLease(MethodCaller caller) {
    return caller.with(caller.lease.value());
  }
}
