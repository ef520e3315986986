package dev.rondo.etcd.benchmarks.jetcd;

import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.GroupWorker;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.netty.GrpcSslContexts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * jetcd with its default settings, except that its keepalive pings detect a dead connection as
 * early as gRPC allows. Its calls have no deadline, so their futures fail after {@link #LIMIT}.
 *
 * <p>It looks a name up in the JVM's hosts file, and gets it as a {@code dns:///} target: of an
 * endpoint, it would use only the first address.
 */
public final class JetcdUnderFaults implements FaultTarget {
  private static final GetOption SERIALIZABLE = GetOption.builder().withSerializable(true).build();

  private final Client client;
  private final KV kv;

  private JetcdUnderFaults(ClientAccess access) throws SSLException {
    ClientBuilder builder = Client.builder();
    if (access.dnsServer().isPresent()) {
      builder.target("dns:///" + URI.create(access.endpoints().get(0)).getAuthority());
    } else {
      builder.endpoints(access.endpoints().toArray(String[]::new));
    }
    access.user().ifPresent(user -> builder.user(bytes(user)).password(bytes(user)));
    builder
        .keepaliveTime(Duration.ofSeconds(10)) // instead of 30 s
        .keepaliveTimeout(Duration.ofSeconds(3)); // instead of 10 s
    if (access.ca().isPresent()) {
      builder.sslContext(
          GrpcSslContexts.forClient().trustManager(access.ca().get().toFile()).build());
    }
    client = builder.build();
    kv = client.getKVClient();
  }

  public static void main(String[] arguments) {
    GroupWorker.serve(JetcdUnderFaults::new);
  }

  @Override
  public CompletableFuture<Long> read(String key, boolean isSerializable) {
    GetOption options = isSerializable ? SERIALIZABLE : GetOption.DEFAULT;
    return member(kv.get(bytes(key), options));
  }

  @Override
  public CompletableFuture<Long> write(String key, String value) {
    return member(kv.put(bytes(key), bytes(value)));
  }

  private static CompletableFuture<Long> member(CompletableFuture<? extends Response> call) {
    return call.orTimeout(LIMIT.toNanos(), TimeUnit.NANOSECONDS)
        .thenApply(response -> response.getHeader().getMemberId());
  }

  @Override
  public void watch(String key, Consumer<String> values) {
    watchFrom(0, key, values);
  }

  /**
   * Asks for a leader, or the watch would stay at an isolated member for good. If it ends for the
   * lack of one, starts it again where it was.
   */
  private void watchFrom(long revision, String key, Consumer<String> values) {
    AtomicLong next = new AtomicLong(revision);
    Consumer<WatchResponse> deliver =
        response -> {
          for (WatchEvent event : response.getEvents()) {
            next.set(event.getKeyValue().getModRevision() + 1);
            values.accept(event.getKeyValue().getValue().toString(StandardCharsets.UTF_8));
          }
        };
    Consumer<Throwable> restart =
        failure -> {
          if (String.valueOf(failure.getMessage()).contains("no leader")) {
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)
                .execute(() -> watchFrom(next.get(), key, values));
          }
        };
    WatchOption options =
        WatchOption.builder().withRequireLeader(true).withRevision(revision).build();
    var unused = client.getWatchClient().watch(bytes(key), options, deliver, restart);
  }

  @Override
  public void keep(String key, Duration ttl) throws Exception {
    within(kv.put(bytes(key), bytes(""), PutOption.builder().withLeaseId(keptLease(ttl)).build()));
  }

  @Override
  public void hold(String lock, Duration ttl) throws Exception {
    within(client.getLockClient().lock(bytes(lock), keptLease(ttl)));
  }

  private long keptLease(Duration ttl) throws Exception {
    long lease = within(client.getLeaseClient().grant(ttl.toSeconds())).getID();
    client.getLeaseClient().keepAlive(lease, Observers.observer(renewal -> {}));
    return lease;
  }

  @Override
  public void close() {
    client.close();
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static <T> T within(CompletableFuture<T> answer) throws Exception {
    return answer.get(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
  }
}
