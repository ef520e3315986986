package io.etcd.jetcd.maintenance;

/** The type of an etcd alarm. */
public enum AlarmType {
  /** No alarm. */
  NONE,
  /** The database has reached its storage quota. */
  NOSPACE,
  /** Any other alarm, such as etcd's {@code CORRUPT} alarm. */
  UNRECOGNIZED
}
