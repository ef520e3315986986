package dev.rondo.etcd.benchmarks.jetcd;

import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.FaultWorker;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.netty.GrpcSslContexts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * jetcd with its default settings, except that its keepalive pings detect a dead connection as
 * early as gRPC allows. Its calls have no deadline, so a caller waits for the future until {@link
 * #LIMIT}, then cancels it.
 */
public final class JetcdUnderFaults implements FaultTarget {
  private static final GetOption SERIALIZABLE = GetOption.builder().withSerializable(true).build();

  private final Client client;
  private final KV kv;

  private JetcdUnderFaults(List<String> endpoints, Optional<Path> ca) throws SSLException {
    this(Client.builder().endpoints(endpoints.toArray(String[]::new)), ca);
  }

  JetcdUnderFaults(ClientBuilder builder, Optional<Path> ca) throws SSLException {
    builder
        .keepaliveTime(Duration.ofSeconds(10)) // instead of 30 s
        .keepaliveTimeout(Duration.ofSeconds(3)); // instead of 10 s
    if (ca.isPresent()) {
      builder.sslContext(GrpcSslContexts.forClient().trustManager(ca.get().toFile()).build());
    }
    client = builder.build();
    kv = client.getKVClient();
  }

  Client client() {
    return client;
  }

  public static void main(String[] arguments) {
    FaultWorker.serve(arguments, JetcdUnderFaults::new);
  }

  @Override
  public long read(String key) throws Exception {
    return within(kv.get(bytes(key))).getHeader().getMemberId();
  }

  @Override
  public long readSerializable(String key) throws Exception {
    return within(kv.get(bytes(key), SERIALIZABLE)).getHeader().getMemberId();
  }

  @Override
  public long write(String key, String value) throws Exception {
    return within(kv.put(bytes(key), bytes(value))).getHeader().getMemberId();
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

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  static <T> T within(CompletableFuture<T> answer) throws Exception {
    try {
      return answer.get(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      answer.cancel(true);
      throw e;
    }
  }
}
