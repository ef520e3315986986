package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Revision;

/**
 * Options for {@link KvClient#scan}, which reads a large range page by page. Set them in the lambda
 * that you pass to that method, and do not use this object after the lambda has returned.
 */
public final class ScanOptions {
  int pageSize = Integer.MAX_VALUE;
  boolean isKeysOnly;
  Revision revision = Revision.NONE;

  ScanOptions() {}

  /**
   * Sets the maximum number of keys in a page. By default, the client adapts the page size so that
   * transferring a page takes about 250 ms, up to about 8 MiB per page, or less if the heap is
   * small. Small pages make a scan slow, because etcd counts all remaining keys in the range for
   * each page.
   *
   * @param pageSize at least 1
   */
  public ScanOptions pageSize(int pageSize) {
    if (pageSize < 1) {
      throw new IllegalArgumentException("pageSize must be at least 1, but was " + pageSize);
    }
    this.pageSize = pageSize;
    return this;
  }

  /** Returns the keys without their values. etcd 3.7 and later also omit the lease IDs. */
  public ScanOptions keysOnly() {
    return keysOnly(true);
  }

  /** Sets or unsets {@link #keysOnly()}. */
  public ScanOptions keysOnly(boolean isSet) {
    this.isKeysOnly = isSet;
    return this;
  }

  /**
   * Reads the keys as they were at the given revision.
   *
   * @param revision the revision to read at; the default, {@link Revision#NONE}, means the newest
   *     revision at the start of the scan
   */
  public ScanOptions revision(Revision revision) {
    this.revision = requireNonNull(revision, "revision");
    return this;
  }

  @Override
  public String toString() {
    return "ScanOptions[pageSize=%s, keysOnly=%s, revision=%s]"
        .formatted(pageSize == Integer.MAX_VALUE ? "automatic" : pageSize, isKeysOnly, revision);
  }
}
