package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Blocking;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * An iterable over a large range of keys, as returned by {@link KvClient#scan}. It returns the keys
 * in key order, and reads all of them at the same revision. The first page is read when the scan is
 * created, and the other pages as the iteration approaches them.
 *
 * <pre>{@code
 * Scan orders = kv.scan(KeyRange.prefix("orders/"));
 * for (KeyValue order : orders) {
 *   System.out.println(order.key().utf8());
 * }
 * Revision later = orders.revision().next(); // a watch from here sees all later changes
 * }</pre>
 *
 * <p>The iteration throws an {@link dev.rondo.etcd.api.EtcdException} if a page cannot be read. The
 * code is {@code COMPACTED} if the revision has been compacted since the scan started.
 *
 * <p>A scan is immutable, does not need to be closed, and can be iterated more than once. Its
 * iterators are not thread-safe.
 */
public final class Scan implements Iterable<KeyValue> {
  private final ScanPage first;

  Scan(ScanPage first) {
    this.first = first;
  }

  /** Returns the revision at which all pages are read. */
  public Revision revision() {
    return first.revision();
  }

  /** Returns the keys as a stream, which reads each page when it is needed. */
  public Stream<KeyValue> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return new KeyIterator(first);
  }

  @Override
  public Spliterator<KeyValue> spliterator() {
    return Spliterators.spliteratorUnknownSize(
        iterator(),
        Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL | Spliterator.IMMUTABLE);
  }

  @Override
  public String toString() {
    return "Scan[revision=" + revision() + "]";
  }

  private static final class KeyIterator implements Iterator<KeyValue> {
    private ScanPage page;
    private int index;

    KeyIterator(ScanPage first) {
      this.page = first;
    }

    @Override
    public boolean hasNext() {
      if (index == page.kvs().size() && !page.isLast()) {
        page = Blocking.await(page.next());
        index = 0;
      }
      return index < page.kvs().size();
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the scan has no more keys; check hasNext() first");
      }
      return page.kvs().get(index++);
    }

    @Override
    public String toString() {
      return "ScanIterator[revision=" + page.revision() + "]";
    }
  }
}
