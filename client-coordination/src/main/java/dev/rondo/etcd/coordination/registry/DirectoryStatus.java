package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;

/**
 * A snapshot of the status of a {@link ServiceDirectory}.
 *
 * @param state whether the directory is loaded and up to date
 * @param failure why the last attempt to read from etcd failed, or why the directory has ended;
 *     empty if there is no such failure
 */
public record DirectoryStatus(State state, Optional<EtcdException> failure) {
  /** The state of a directory. */
  public enum State {
    /** The instances have not been read yet. The client keeps trying. */
    LOADING,
    /** The directory receives changes as they are made. */
    ACTIVE,
    /**
     * etcd is unreachable or rejects the read, or the codec has been blocked for longer than the
     * call timeout. The directory returns the last known instances, and the client keeps trying.
     */
    STALE,
    /**
     * The directory or its connection was closed, or the directory's data has exceeded the size
     * limits of a cache. This state is final.
     */
    ENDED
  }
}
