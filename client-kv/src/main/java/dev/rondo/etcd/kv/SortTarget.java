package dev.rondo.etcd.kv;

/** The field by which keys are sorted. */
public enum SortTarget {
  /** The key, compared by unsigned bytes. */
  KEY,
  /**
   * The version, which is the number of times that the key has been written since it was created.
   */
  VERSION,
  /** The create revision, which is the revision at which the key was created. */
  CREATE,
  /** The mod revision, which is the revision of the key's last change. */
  MOD,
  /** The value, compared by unsigned bytes. */
  VALUE
}
