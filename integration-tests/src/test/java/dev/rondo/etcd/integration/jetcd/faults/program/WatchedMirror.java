package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/** Keeps a copy of the keys with a watch. In {@code onError}, it reads them and watches anew. */
final class WatchedMirror implements Actor {
  static final String KEYS = "keys/";

  private final Stage stage;
  private final Set<String> heard = new ConcurrentSkipListSet<>();
  private final List<String> gaps = new CopyOnWriteArrayList<>();
  private final Semaphore listenerMayRun = new Semaphore(1);
  private volatile KeysCopy current;
  private volatile boolean hasLeft;

  WatchedMirror(Stage stage) {
    this.stage = stage;
  }

  @Override
  public void take(RoundStep step) {
    if (step == RoundStep.OPEN) {
      start();
    } else if (step == RoundStep.CHECK) {
      boolean isEqual = stage.eventually(() -> versions(read()).equals(current.versions));
      Notebook notebook = stage.notebook();
      notebook.check(
          "mirror: end",
          Topic.MIRROR_IS_COMPLETE,
          isEqual && gaps.isEmpty(),
          isEqual ? gaps : "differs from the store");
      notebook.callbacks("mirror: callbacks", Topic.WATCH_CALLBACKS, heard);
    }
  }

  /** Keeps the listener busy while a task runs. */
  void lagDuring(Runnable task) {
    listenerMayRun.acquireUninterruptibly();
    task.run();
    listenerMayRun.release();
  }

  private GetResponse read() {
    return Stage.insist(() -> stage.kv().get(stage.key(KEYS), Stage.PREFIX));
  }

  private static Map<ByteSequence, SeenVersion> versions(GetResponse read) {
    return read.getKvs().stream()
        .collect(Collectors.toConcurrentMap(KeyValue::getKey, SeenVersion::new));
  }

  private void start() {
    GetResponse read = read();
    KeysCopy copy = new KeysCopy(versions(read));
    current = copy;
    WatchOption option =
        WatchOption.builder()
            .isPrefix(true)
            .withRevision(read.getHeader().getRevision() + 1)
            .build();
    Watch.Watcher watcher = stage.client().getWatchClient().watch(stage.key(KEYS), option, copy);
    var unused = copy.ended.thenCompose(none -> Stage.spawn(() -> replace(watcher)));
  }

  private void replace(Watch.Watcher watcher) {
    watcher.close();
    if (!hasLeft) {
      start();
    }
  }

  @Override
  public void leave() {
    hasLeft = true;
    current.ended.complete(null);
  }

  private record SeenVersion(long number, long revision, ByteSequence value) {
    SeenVersion(KeyValue kv) {
      this(kv.getVersion(), kv.getModRevision(), kv.getValue());
    }
  }

  /** The keys as one watch has reported them. */
  private final class KeysCopy implements Watch.Listener {
    private final Map<ByteSequence, SeenVersion> versions;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    KeysCopy(Map<ByteSequence, SeenVersion> versions) {
      this.versions = versions;
    }

    @Override
    public void onNext(WatchResponse response) {
      listenerMayRun.acquireUninterruptibly();
      listenerMayRun.release();
      if (!ended.isDone()) {
        response.getEvents().forEach(this::apply);
      }
    }

    private void apply(WatchEvent event) {
      KeyValue kv = event.getKeyValue();
      boolean isPut = event.getEventType() == WatchEvent.EventType.PUT;
      SeenVersion old =
          isPut ? versions.put(kv.getKey(), new SeenVersion(kv)) : versions.remove(kv.getKey());
      long before = old == null ? 0 : old.number();
      if (isPut ? kv.getVersion() != before + 1 : before == 0) {
        gaps.add(event.getEventType() + " of " + kv.getKey() + " after version " + before);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!ended.isDone()) {
        heard.add("onError " + failure.getClass().getSimpleName());
        ended.complete(null);
      }
    }

    @Override
    public void onCompleted() {
      if (!ended.isDone()) {
        heard.add("onCompleted");
      }
    }
  }
}
