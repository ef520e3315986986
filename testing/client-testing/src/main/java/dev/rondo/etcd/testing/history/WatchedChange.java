package dev.rondo.etcd.testing.history;

import java.util.Optional;

/**
 * A change of one key, as a watch reports it.
 *
 * @param state the new state of the key, which is empty if the key was deleted
 */
public record WatchedChange(long revision, String key, Optional<KeyState> state) {
  /** Returns the change that has led to {@code state}. */
  public static WatchedChange put(KeyState state) {
    return new WatchedChange(state.modRevision(), state.key(), Optional.of(state));
  }

  /** Returns the deletion of a key. */
  public static WatchedChange delete(long revision, String key) {
    return new WatchedChange(revision, key, Optional.empty());
  }

  @Override
  public String toString() {
    return state.map(KeyState::toString).orElse(key + " deleted");
  }
}
