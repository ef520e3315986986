package dev.rondo.etcd.coordination.registry;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;

/**
 * A snapshot of the status of a {@link ServiceRegistration}.
 *
 * @param state how far the client has got with registering or removing the instance
 * @param failure why the last attempt failed, if the registration is still pending or leaving;
 *     empty if no attempt has failed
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
     * Another instance has registered with the same ID, or somebody has overwritten the entry
     * without keeping its lease. This instance registers again when that entry is deleted.
     */
    TAKEN,
    /**
     * The application has asked to remove the instance, and etcd has not confirmed the removal yet.
     * The client keeps trying.
     */
    LEAVING,
    /** The instance has been removed. This state is final. */
    LEFT,
    /**
     * The connection was closed before the instance had left, so the instance stays listed until
     * its lease expires. This state is final.
     */
    CLOSED
  }
}
