package dev.rondo.etcd.integration.api;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.UserPassword;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.SelfHealingLease;
import io.grpc.netty.GrpcSslContexts;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Live objects of the public types, made as applications make them. */
final class ApiSamples implements AutoCloseable {
  /** Every value, password and token in the samples. */
  static final String SECRET = "hunter2";

  private static final String KEY = "orders/17";
  private static final KeyRange RANGE = KeyRange.prefix("orders/");
  private static final Duration TTL = Duration.ofMinutes(10);

  private final CompanionCluster cluster = CompanionCluster.builder().members(2).start();
  private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final List<Object> samples = new ArrayList<>();

  ApiSamples() {
    addValues();
    addConnection();
    addKeys(etcd.kv());
    addWatches(etcd.kv());
    addTypedView(etcd.kv());
    addLeases();
    addCluster();
    addCompanion();
  }

  /** Passes each sample to {@code check}; a transaction while it runs. */
  void forEach(Consumer<Object> check) {
    samples.forEach(check);
    etcd.kv()
        .transact(
            transaction -> {
              transaction.put(KEY, SECRET);
              check.accept(transaction);
              return true;
            });
  }

  /** Returns the first sample of this type. */
  @Nullable Object find(Class<?> type) {
    return samples.stream().filter(type::isInstance).findFirst().orElse(null);
  }

  private void add(Object... more) {
    samples.addAll(List.of(more));
  }

  private void addValues() {
    add(Bytes.utf8(SECRET), RANGE, Revision.of(1), LeaseId.of(1), MemberId.of(1));
    add(CallSettings.DEFAULT, CallSettings.builder(), new OutageWait(() -> false, scheduler));
  }

  private void addConnection() {
    add(
        etcd,
        etcd.namespace("tenant/"),
        etcd.connection(),
        Endpoint.parse(cluster.endpoints().get(0)));
    add(
        Etcd.builder().user("app", SECRET),
        Etcd.builder().token(SECRET),
        UserPassword.of("app", SECRET));
    add(Tls.system(), Tls.builder());
    add(
        DnsSrv.of("example.com"),
        DnsSrv.builder("example.com"),
        MemberSync.DEFAULT,
        MemberSync.builder());
    add(GrpcTuning.builder(), GrpcTuning.builder().build());
    add(etcd.connection().addListener(event -> {}));
    add(etcd.connection().addObserver(call -> CallObservation.NONE));
    try {
      add(NettySslContext.of(GrpcSslContexts.forClient().build()));
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addKeys(KvClient kv) {
    add(kv.guardedBy(Compare.value(KEY).isEqualTo(SECRET)), kv.async());
    add(kv.put(KEY, SECRET, put -> add(put.ttl(TTL).prevKv())));
    add(kv.get(RANGE, get -> add(get.limit(1))), kv.get(KEY).orElseThrow(), kv.getWithHeader(KEY));
    add(kv.putIfAbsent(KEY, SECRET), kv.delete("none", this::add), kv.deleteAll(List.of("none")));
    add(kv.scan(RANGE, this::add), kv.scan(RANGE).iterator(), kv.async().scan(RANGE).join());
    add(kv.compact(Revision.of(1), this::add), kv.transactWithRevision(transaction -> true));
    add(Compare.value(KEY), Compare.version(KEY), Compare.lease(KEY));
    add(Compare.createRevision(KEY), Compare.modRevision(KEY));
    Txn txn =
        Txn.when(Compare.value(KEY).isEqualTo(SECRET))
            .then(Op.put(KEY, SECRET))
            .orElse(Op.get(KEY));
    add(txn, kv.txn(txn), Op.txn(txn), Op.put(KEY, SECRET), Op.get(RANGE), Op.delete(RANGE));
    add(Compare.missing(KEY));
  }

  private void addWatches(KvClient kv) {
    Watch watch = kv.watch(RANGE, this::add, batch -> {});
    add(watch, watch.onStateChange(state -> {}), kv.watchIterator(RANGE), kv.watchPublisher(RANGE));
    KeyCache cache = kv.cache(RANGE, this::add);
    add(cache, cache.snapshot(), cache.onChange(batch -> {}), cache.onStateChange(state -> {}));
    add(kv.watches().get(0), kv.caches().get(0));
    add(new WatchEnd.Compacted(Revision.of(1)), new CacheEnd.Exceeded(1, 1));
  }

  private void addTypedView(KvClient kv) {
    TypedKv<String> view = kv.typed("orders/", Codec.utf8());
    TypedCache<String> cache = view.cache();
    add(view, view.async(), view.page(1), view.putIfAbsent("17", SECRET), Codec.utf8());
    add(cache, cache.onChange(change -> {}));
    add(new TypedChange<>("17", Optional.of(SECRET), Revision.of(1)));
  }

  private void addLeases() {
    KeptLease kept = etcd.leases().keep(TTL);
    SelfHealingLease healing = etcd.leases().selfHealing(TTL);
    healing.bind("members/a", SECRET);
    add(
        etcd.leases(),
        etcd.leases().async(),
        kept,
        kept.share(),
        healing,
        kept.status(),
        healing.keys().get(0));
    add(kept.onStateChange(status -> {}), kept.onRenewal(grant -> {}), kept.onLoss(loss -> {}));
    add(kept.onNearExpiry(Duration.ofSeconds(1), () -> {}));
    add(
        healing.onStateChange(status -> {}),
        healing.onRenewal(grant -> {}),
        healing.onKeyStateChange(key -> {}));
  }

  private void addCluster() {
    add(etcd.cluster(), etcd.cluster().async(), etcd.cluster().list().get(0));
    add(
        etcd.maintenance(),
        etcd.maintenance().async(),
        new Alarm(MemberId.of(1), AlarmType.NOSPACE));
    // Only the options are wanted.
    etcd.maintenance().async().defragmentCluster(options -> add(options)).cancel(false);
    add(etcd.auth(), etcd.auth().async(), Permission.read(RANGE));
  }

  private void addCompanion() {
    add(
        cluster,
        cluster.member(1),
        cluster.link(0, 1),
        cluster.recordCalls(),
        CompanionTls.builder());
    add(CompanionExtension.members(1), CompanionCluster.builder().user("app", SECRET, "orders/"));
    add(CompanionTls.builder().build());
    CompanionCluster.builder().member(0, this::add);
  }

  @Override
  public void close() {
    scheduler.shutdown();
    etcd.close();
    cluster.close();
  }
}
