package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.api.Revision;

/**
 * Says whether the application has the configuration that is in etcd.
 *
 * @param revision at which the configuration in use was read; none if etcd was never read
 * @param reason why it is not current, without any value; empty if it is
 */
public record ConfigStatus(State state, Revision revision, String reason) {
  /** What became of the last attempt to read and apply the folders. */
  public enum State {
    CURRENT,
    REFUSED,
    UNREADABLE
  }

  static ConfigStatus current(Revision revision) {
    return new ConfigStatus(State.CURRENT, revision, "");
  }

  ConfigStatus with(State next, String why) {
    return new ConfigStatus(next, revision, why);
  }
}
