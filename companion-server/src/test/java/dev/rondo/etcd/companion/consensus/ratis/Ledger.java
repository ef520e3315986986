package dev.rondo.etcd.companion.consensus.ratis;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import dev.rondo.etcd.companion.consensus.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state is all lines of all entries in their order. Checks that no entry is
 * left out.
 *
 * <p>It keeps entries whole. With a string for each line, the garbage collector would stop the
 * members of all tests for twice as long.
 */
public final class Ledger implements StateMachine {
  private final List<ByteString> entries = new ArrayList<>(); // guarded by this, like the next four
  private int lineCount;
  private long lastIndex;
  private long lastTerm;
  private @Nullable String gap;

  final List<KnownLeader> leaderships = new CopyOnWriteArrayList<>();
  final AtomicInteger loads = new AtomicInteger();
  public volatile @Nullable Runnable whileSaving;

  @Override
  public synchronized void apply(long index, long term, ByteString entry) {
    if (index != lastIndex + 1 || term < lastTerm) {
      gap = lastTerm + ":" + lastIndex + " was followed by " + term + ":" + index;
    }
    lastIndex = index;
    lastTerm = term;
    add(entry);
  }

  private void add(ByteString entry) {
    entries.add(entry);
    lineCount += (int) lines(entry).count();
  }

  private static Stream<String> lines(ByteString entry) {
    return entry.toStringUtf8().lines();
  }

  @Override
  public synchronized StateWriter prepare() {
    var fixed = List.copyOf(entries);
    return new StateWriter() {
      @Override
      public void write(OutputStream out) throws IOException {
        var pause = whileSaving;
        if (pause != null) {
          pause.run();
        }
        var data = new DataOutputStream(out);
        data.writeInt(fixed.size());
        for (var entry : fixed) {
          data.writeInt(entry.size());
          entry.writeTo(data);
        }
        data.flush();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void load(long index, long term, InputStream saved) throws IOException {
    var loaded = new ArrayList<ByteString>();
    var data = new DataInputStream(saved);
    for (int left = data.readInt(); left > 0; left--) {
      var entry = new byte[data.readInt()];
      data.readFully(entry);
      loaded.add(ByteString.copyFrom(entry));
    }
    synchronized (this) {
      entries.clear();
      lineCount = 0;
      loaded.forEach(this::add);
      lastIndex = index;
      lastTerm = term;
    }
    loads.incrementAndGet();
  }

  @Override
  public void leadershipChanged(KnownLeader now) {
    leaderships.add(now);
  }

  @Override
  public void failed(Throwable why) {
    throw new AssertionError("the member has failed", why);
  }

  @Override
  public CompletableFuture<ByteString> handleRequest(long from, ByteString message) {
    return CompletableFuture.completedFuture(
        ByteString.copyFromUtf8(message.toStringUtf8() + " from " + from));
  }

  public synchronized List<String> entries() {
    return entries.stream().flatMap(Ledger::lines).toList();
  }

  synchronized int size() {
    return lineCount;
  }

  public synchronized @Nullable String gap() {
    return gap;
  }
}
