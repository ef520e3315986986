package dev.rondo.etcd.benchmarks.jetcd;

import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.bytes;

import dev.rondo.etcd.benchmarks.instances.FleetWorkload;
import dev.rondo.etcd.benchmarks.instances.Retries;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads the configuration, and watches it from there on. Of its keys, only the marker is used. */
final class JetcdCache implements Watch.Listener {
  private static final ByteSequence PREFIX = bytes(FleetWorkload.CONFIG);
  private static final ByteSequence MARKER = bytes(FleetWorkload.MARKER);
  private static final GetOption ALL = GetOption.builder().isPrefix(true).build();

  private final Client client;
  private final Consumer<String> markers;

  JetcdCache(Client client, Consumer<String> markers) {
    this.client = client;
    this.markers = markers;
  }

  /** Returns a future that completes once the keys are read. */
  CompletableFuture<Void> load() {
    return Retries.untilSuccess(() -> client.getKVClient().get(PREFIX, ALL))
        .thenAccept(this::follow);
  }

  private void follow(GetResponse contents) {
    contents.getKvs().forEach(this::apply);
    long next = contents.getHeader().getRevision() + 1;
    WatchOption changes = WatchOption.builder().isPrefix(true).withRevision(next).build();
    var unused = client.getWatchClient().watch(PREFIX, changes, this);
  }

  private void apply(KeyValue stored) {
    if (stored.getKey().equals(MARKER)) {
      markers.accept(stored.getValue().toString(StandardCharsets.UTF_8));
    }
  }

  @Override
  public void onNext(WatchResponse response) {
    response.getEvents().forEach(event -> apply(event.getKeyValue()));
  }

  /** Does nothing, because jetcd either resumes the watch or completes it. */
  @Override
  public void onError(Throwable failure) {}

  @Override
  public void onCompleted() {
    Retries.afterPause().execute(this::load);
  }
}
