package dev.rondo.etcd.testing.history;

/**
 * The state of a key at a revision.
 *
 * @param createRevision the revision at which the key was last created
 * @param modRevision the revision at which the key was last changed
 * @param version the number of writes since the creation
 */
public record KeyState(
    String key, String value, long createRevision, long modRevision, long version) {

  /** Returns whether {@code later} may be the same key, without a deletion in between. */
  boolean sharesLifeWith(KeyState later) {
    return createRevision == later.createRevision;
  }

  @Override
  public String toString() {
    return key
        + "="
        + value
        + " (created at "
        + createRevision
        + ", modified at "
        + modRevision
        + ", version "
        + version
        + ")";
  }
}
