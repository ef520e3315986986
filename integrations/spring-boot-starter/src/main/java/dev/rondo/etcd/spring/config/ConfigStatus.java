package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Revision;

/**
 * Tells whether the application is using the latest configuration in etcd. The health indicator and
 * the staleness gauge report this status.
 *
 * @param revision the revision at which the configuration in use was read, or {@code Revision.NONE}
 *     if etcd has never been read
 * @param reason why the configuration is out of date, or empty if it is current. It never contains
 *     a property value.
 */
public record ConfigStatus(State state, Revision revision, String reason) {
  /** Whether the configuration is current, and if it is not, what kind of problem there is. */
  public enum State {
    /** The latest revision has been applied. */
    CURRENT,
    /** The latest revision has been rejected as invalid. */
    REFUSED,
    /** etcd cannot be read or watched. */
    UNREADABLE,
    /** A listener, a bean refresh or the validation of a revision is taking too long. */
    STUCK
  }

  static ConfigStatus current(Revision revision) {
    return new ConfigStatus(State.CURRENT, revision, "");
  }

  ConfigStatus with(State next, String why) {
    return new ConfigStatus(next, revision, why);
  }
}
