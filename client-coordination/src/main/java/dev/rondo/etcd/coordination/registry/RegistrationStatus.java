package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;

/**
 * Where a {@link ServiceRegistration} stood at one moment.
 *
 * @param state its state
 * @param failure why it is still pending or leaving, if an attempt has failed
 */
public record RegistrationStatus(State state, Optional<EtcdException> failure) {
  /** The state of a registration, as far as this client knows. */
  public enum State {
    /**
     * etcd has not confirmed the latest value yet, or the lease may have expired. The client keeps
     * trying.
     */
    PENDING,
    /** etcd has the latest value. */
    REGISTERED,
    /**
     * Another instance has registered with the same id. This one comes back when the other leaves.
     */
    TAKEN,
    /**
     * The instance is to be removed, and etcd has not confirmed that yet. The client keeps trying.
     */
    LEAVING,
    /** The instance was removed. This is final. */
    LEFT,
    /**
     * The connection was closed first, so the instance stays listed until its lease expires. This
     * is final.
     */
    CLOSED
  }
}
