package dev.rondo.etcd.examples.recipes;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.GetResult;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Keeps the keys under a prefix in a destination cluster equal to the keys in a source cluster. */
public final class Mirror {
  private static final String OVERWRITE = "--overwrite";

  private final KvClient source;
  private final KvClient destination;
  private final String prefix;
  private final KeyRange range;
  private final String checkpointKey;
  private String origin = ""; // follows the revision in the checkpoint
  private Revision lastSave = Revision.NONE; // when this process last wrote the checkpoint key
  private Bytes uncopied; // the first key that the pages of a full copy have not covered yet

  public Mirror(Etcd source, Etcd destination, String prefix, String checkpointKey) {
    if (checkpointKey.startsWith(prefix)) {
      throw new IllegalArgumentException("the checkpoint key must be outside the prefix");
    }
    this.source = source.kv();
    this.destination = destination.kv().with(call -> call.exactlyOnce(true));
    this.prefix = prefix;
    this.range = KeyRange.prefix(prefix);
    this.checkpointKey = checkpointKey;
    this.uncopied = range.start();
  }

  /** Takes the endpoints of both clusters, the prefix and the checkpoint key. */
  public static void main(String[] arguments) {
    boolean overwrite = arguments.length == 5 && arguments[4].equals(OVERWRITE);
    if (arguments.length != 4 && !overwrite) {
      System.err.println("usage: Mirror SOURCE DESTINATION PREFIX CHECKPOINT_KEY [--overwrite]");
      System.exit(2);
    }
    try (Etcd source = Etcd.builder().endpoints(arguments[0]).build();
        Etcd destination = Etcd.builder().endpoints(arguments[1]).build()) {
      new Mirror(source, destination, arguments[2], arguments[3]).run(overwrite);
    }
  }

  /**
   * Mirrors until a call fails or the thread is interrupted, and then throws an exception.
   *
   * @param overwrite whether to ignore the checkpoint, and replace the keys at the destination
   */
  public void run(boolean overwrite) {
    Revision checkpoint = readCheckpoint(overwrite);
    save(checkpoint); // from now on, etcd rejects the writes of an earlier mirror process
    try (WatchIterator watch =
        source.watchIterator(
            range,
            options -> {
              options.resyncWhenCompacted().progressNotify();
              if (checkpoint.equals(Revision.NONE)) {
                options.currentFirst();
              } else {
                System.out.println("resuming after revision " + checkpoint);
                options.startRevision(checkpoint.next());
              }
            })) {
      while (watch.hasNext()) { // unlike in a listener, an exception here stops the work
        WatchBatch batch = watch.next();
        WatchEvent first = batch.events().get(0);
        if (first instanceof WatchEvent.Resynced page) {
          copy(page);
        } else if (first instanceof WatchEvent.Change || first instanceof WatchEvent.Progress) {
          apply(batch);
        }
      }
    }
  }

  /** Returns the source revision that the destination has reached, or NONE for a full copy. */
  private Revision readCheckpoint(boolean overwrite) {
    ResponseHeader now = source.getWithHeader(prefix).header();
    GetResult stored = destination.getWithHeader(checkpointKey);
    if (now.clusterId() == stored.header().clusterId()) {
      throw new IllegalArgumentException("the source and the destination are the same cluster");
    }
    origin = " of %s in cluster %x".formatted(prefix, now.clusterId());
    lastSave = stored.kv().map(KeyValue::modRevision).orElse(Revision.NONE);
    if (overwrite) {
      return Revision.NONE;
    }
    if (stored.kv().isEmpty()) {
      if (destination.get(range, get -> get.countOnly()).count() > 0) {
        throw refusal("the destination has keys under the prefix, but no checkpoint");
      }
      return Revision.NONE;
    }
    String text = stored.kv().get().value().utf8();
    if (!text.matches("\\d{1,18}" + Pattern.quote(origin))) {
      throw refusal(checkpointKey + " does not hold a checkpoint" + origin);
    }
    Revision checkpoint = Revision.of(Long.parseLong(text.substring(0, text.indexOf(' '))));
    if (checkpoint.compareTo(now.revision()) > 0) {
      throw refusal("the source is behind the checkpoint, so it was restored or recreated");
    }
    return checkpoint;
  }

  /** Makes the interval of keys that one page covers equal to the page. */
  private void copy(WatchEvent.Resynced page) {
    if (page.isRestored()) {
      guarded().put(checkpointKey, "the source's data was replaced"); // so a restart stops too
      throw refusal("the source's data was replaced, for example by a restore");
    }
    if (page.isFirst()) {
      save(Revision.NONE); // until the last page, the destination matches no revision
      uncopied = range.start();
    }
    if (page.kvs().isEmpty() && !page.isLast()) {
      return;
    }
    Bytes end = page.isLast() ? range.end() : after(page.kvs().get(page.kvs().size() - 1).key());
    Map<Bytes, Bytes> puts = new HashMap<>();
    page.kvs().forEach(kv -> puts.put(kv.key(), kv.value()));
    List<Bytes> deletes = new ArrayList<>();
    for (KeyValue existing : destination.scan(new KeyRange(uncopied, end))) {
      if (!puts.containsKey(existing.key())) {
        deletes.add(existing.key());
      } else if (existing.lease().isNone()) {
        puts.remove(existing.key(), existing.value()); // an equal value needs no write
      }
      if (deletes.size() == 1_000) { // bounds the memory
        guarded().deleteAll(deletes);
        deletes.clear();
      }
    }
    guarded().putAll(puts.entrySet());
    guarded().deleteAll(deletes);
    uncopied = end;
    if (page.isLast()) {
      save(page.revision());
      System.out.println("copied all keys at revision " + page.revision());
    } else {
      System.out.println("copying, " + page.remaining() + " keys to go");
    }
  }

  /** Writes the last change of each key in the batch, and then the checkpoint. */
  private void apply(WatchBatch batch) {
    Map<Bytes, Bytes> puts = new HashMap<>();
    Set<Bytes> deletes = new HashSet<>();
    for (WatchEvent event : batch.events()) {
      if (event instanceof WatchEvent.Put put) {
        puts.put(put.key(), put.value());
        deletes.remove(put.key());
      } else if (event instanceof WatchEvent.Delete delete) {
        deletes.add(delete.key());
        puts.remove(delete.key());
      }
    }
    guarded().putAll(puts.entrySet());
    guarded().deleteAll(deletes);
    save(batch.revision());
    System.out.printf(
        "at revision %s: %d written, %d deleted%n", batch.revision(), puts.size(), deletes.size());
  }

  private void save(Revision checkpoint) {
    lastSave = guarded().put(checkpointKey, checkpoint.value() + origin).header().revision();
  }

  /** Returns a client whose writes fail once another process has written the checkpoint key. */
  private KvClient guarded() {
    return destination.guardedBy(Compare.modRevision(checkpointKey).isEqualTo(lastSave));
  }

  private static Bytes after(Bytes key) {
    return key.append(Bytes.of((byte) 0));
  }

  private static IllegalStateException refusal(String reason) {
    return new IllegalStateException(
        "%s; check the arguments, or run once with %s to replace the destination's keys"
            .formatted(reason, OVERWRITE));
  }
}
