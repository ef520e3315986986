package dev.rondo.etcd.kv.range;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.kv.range.RangeReader.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lists the direct children of a prefix, for {@code KvClient.children}.
 *
 * <p>etcd has no such request, so this class reads keys-only pages at one revision. If a page ends
 * among the descendants of a child, the next page starts after the last of those descendants.
 *
 * <p>Each step starts when the previous page has arrived, so the fields need no lock.
 */
public final class ChildListing extends OperationFuture<List<String>> {
  private static final String OPERATION = "children";
  private static final byte SEPARATOR = '/';

  /**
   * Limits the next page to this many keys for each child in the previous page, so that pages stay
   * small while children have many descendants. Reading this many keys takes less time than another
   * request.
   */
  private static final long KEYS_PER_RECENT_CHILD = 256;

  private final RangeReader reader;
  private final Bytes prefix;
  private final List<String> names = new ArrayList<>();
  private Runnable onEnd = () -> {}; // lets a graceful close continue
  private int restarts;
  private Bytes lastName = Bytes.EMPTY;
  private Revision revision = Revision.NONE; // until the first page has arrived

  private ChildListing(Calls calls, Namespace namespace, Bytes prefix) {
    super(OPERATION, WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
    this.reader = new RangeReader(calls.followUp(), namespace, OPERATION).keysOnly();
    this.prefix = prefix;
  }

  /** Starts to list the children of {@code prefix}, which is relative to the namespace. */
  public static CompletableFuture<List<String>> start(
      Calls calls, Namespace namespace, Bytes prefix) {
    return calls.observe(
        OPERATION, steps -> new ChildListing(steps, namespace, prefix).begin(steps));
  }

  private ChildListing begin(Calls calls) {
    try {
      onEnd = calls.begin(OPERATION);
    } catch (EtcdException closed) {
      end(null, closed);
      return this;
    }
    readFromStart();
    return this;
  }

  private void readFromStart() {
    names.clear();
    lastName = Bytes.EMPTY;
    revision = Revision.NONE;
    readPage(RangeCursor.start(KeyRange.prefix(prefix), Revision.NONE, reader.safePageKeys()), 1);
  }

  /** Reads the page at {@code cursor}, after a page with this many new children. */
  private void readPage(RangeCursor cursor, int newChildren) {
    long limit = KEYS_PER_RECENT_CHILD * Math.max(1, newChildren);
    CompletableFuture<Page> page = reader.read(cursor.with(cursor.size().atMost(limit)));
    var unused = step(page).whenComplete(this::pageEnded);
  }

  private void pageEnded(@Nullable Page page, @Nullable Throwable failure) {
    try {
      if (page != null) {
        add(page);
      } else if (hasCode(failure, Code.COMPACTED) && !revision.equals(Revision.NONE)) {
        restartAfterCompaction(failure);
      } else {
        finish(null, Objects.requireNonNull(failure));
      }
    } catch (RuntimeException | Error e) { // nobody looks at the stage that runs this method
      finish(null, e);
    }
  }

  /** The caller has not chosen the revision, so a listing at a newer revision is just as good. */
  private void restartAfterCompaction(@Nullable Throwable compacted) {
    if (++restarts > RangeReader.MAX_RESTARTS) {
      throw EtcdException.of(
          Code.COMPACTED,
          WriteOutcome.NOT_APPLIED,
          OPERATION,
          "etcd compacted its history during each of "
              + restarts
              + " attempts to list the children. Try again, or let etcd keep more history",
          compacted);
    }
    readFromStart();
  }

  private void add(Page page) {
    revision = page.revision();
    int before = names.size();
    for (KeyValue kv : page.kvs()) {
      Bytes name = childName(kv.key());
      if (!name.equals(lastName)) { // also skips the prefix itself, which comes first
        names.add(decode(name));
        lastName = name;
      }
    }
    boolean hasDescendants = !lastName.isEmpty() && lastName.at(lastName.size() - 1) == SEPARATOR;
    RangeCursor rest =
        hasDescendants && !page.isLast()
            ? page.rest().skipping(KeyRange.prefix(prefix.append(lastName)))
            : page.rest();
    if (rest.isAtEnd()) {
      finish(List.copyOf(names), null);
    } else {
      readPage(rest, names.size() - before);
    }
  }

  /** Returns the part of {@code key} after the prefix, up to and including the first separator. */
  private Bytes childName(Bytes key) {
    for (int i = prefix.size(); i < key.size(); i++) {
      if (key.at(i) == SEPARATOR) {
        return Bytes.of(Arrays.copyOfRange(key.toByteArray(), prefix.size(), i + 1));
      }
    }
    return key.from(prefix.size());
  }

  private String decode(Bytes name) {
    if (!KeyText.isText(name)) {
      throw EtcdException.of(
          Code.UNDECODABLE,
          WriteOutcome.NOT_APPLIED,
          OPERATION,
          "the name of the child "
              + KeyText.of(prefix.append(name))
              + " is not valid UTF-8. Use scan(...) to read the keys as bytes",
          null);
    }
    return name.utf8();
  }

  private void finish(@Nullable List<String> result, @Nullable Throwable failure) {
    end(result, failure);
    onEnd.run();
  }
}
