package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;

/**
 * Where a {@link ServiceDirectory} stood at one moment.
 *
 * @param state its state
 * @param failure why the last attempt to read etcd failed, or why it has ended
 */
public record DirectoryStatus(State state, Optional<EtcdException> failure) {
  /** The state of a directory. */
  public enum State {
    /** The instances were never read. The client keeps trying. */
    LOADING,
    /** The directory receives changes as they are made. */
    ACTIVE,
    /**
     * etcd cannot be reached, or refuses to be read. The directory serves its last lists, and the
     * client keeps trying.
     */
    STALE,
    /**
     * The directory or its connection was closed, or it has outgrown the limits of a cache. This is
     * final.
     */
    ENDED
  }
}
