package dev.rondo.etcd.benchmarks.ibm;

import com.google.common.io.Files;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.kv.KvClient;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.GroupWorker;
import io.grpc.Deadline;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * IBM's etcd-java with its default settings. Its timeout of 10 s applies to each attempt, so calls
 * get a deadline as well.
 */
public final class IbmUnderFaults implements FaultTarget {
  private final EtcdClient client;
  private final KvClient kv;

  private IbmUnderFaults(ClientAccess access) throws IOException {
    EtcdClient.Builder builder =
        EtcdClient.forEndpoints(
            access.endpoints().stream()
                .map(endpoint -> URI.create(endpoint).getAuthority())
                .toList());
    access.user().ifPresent(user -> builder.withCredentials(user, user));
    if (access.ca().isPresent()) {
      builder.withCaCert(Files.asByteSource(access.ca().get().toFile()));
    } else {
      builder.withPlainText();
    }
    client = builder.build();
    kv = client.getKvClient();
  }

  public static void main(String[] arguments) {
    GroupWorker.serve(IbmUnderFaults::new);
  }

  @Override
  public CompletableFuture<Long> read(String key, boolean isSerializable) {
    return future(kv.get(bytes(key)).serializable(isSerializable).deadline(limit()).async())
        .thenApply(response -> response.getHeader().getMemberId());
  }

  @Override
  public CompletableFuture<Long> write(String key, String value) {
    return future(kv.put(bytes(key), bytes(value)).deadline(limit()).async())
        .thenApply(response -> response.getHeader().getMemberId());
  }

  @Override
  public void close() {
    client.close();
  }

  private static <T> CompletableFuture<T> future(ListenableFuture<T> call) {
    CompletableFuture<T> future = new CompletableFuture<>();
    call.addListener(
        () -> {
          try {
            future.complete(Futures.getDone(call));
          } catch (ExecutionException | RuntimeException e) {
            future.completeExceptionally(e);
          }
        },
        Runnable::run);
    return future;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static Deadline limit() {
    return Deadline.after(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
  }
}
