package io.etcd.jetcd.maintenance;

/** What an alarm is about. */
public enum AlarmType {
  /** Nothing. */
  NONE,
  /** The database has reached its quota. */
  NOSPACE,
  /** Anything else, such as corrupt data. */
  UNRECOGNIZED
}
