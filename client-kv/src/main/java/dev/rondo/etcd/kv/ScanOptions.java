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
   * Sets the maximum number of keys in a page. The client reads smaller pages if the values are
   * large or the network is slow.
   *
   * <p>The default is 400, which protects etcd from running out of memory if small values are
   * followed by large ones. Larger pages make a scan faster, but set them only if you know that all
   * values in the range are small: etcd may have to load the values of three full pages at once.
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

  boolean isPageSizeSet() {
    return pageSize != Integer.MAX_VALUE;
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
        .formatted(isPageSizeSet() ? pageSize : "automatic", isKeysOnly, revision);
  }
}
