package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Revision;

/** Options for reading a large range page by page. */
public final class ScanOptions {
  int pageSize = Integer.MAX_VALUE;
  boolean isKeysOnly;
  Revision revision = Revision.NONE;

  ScanOptions() {}

  /**
   * Sets the maximum number of keys in a page. By default, a page is as large as arrives in a
   * quarter of a second, up to about 8 MiB, or less in a small heap. Small pages make a scan slow:
   * for each of them, etcd counts all keys that are left.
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

  /** Omits the values. Servers from etcd 3.7 on also omit the leases. */
  public ScanOptions keysOnly() {
    return keysOnly(true);
  }

  /** Sets or unsets {@link #keysOnly()}. */
  public ScanOptions keysOnly(boolean isSet) {
    this.isKeysOnly = isSet;
    return this;
  }

  /**
   * Reads the store at this revision.
   *
   * @param revision {@link Revision#NONE}, the default, for the newest at the start of the scan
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
