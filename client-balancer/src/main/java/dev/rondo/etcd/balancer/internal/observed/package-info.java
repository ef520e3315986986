/**
 * Notifies the application's observers. {@code CallObservers} starts an {@code ObservedCall}, which
 * travels to the call's steps in their settings. {@code GuardedObserver} keeps a faulty observer
 * from harming a call. {@code StatusRegistry} lists leases, watches and caches for monitoring.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.observed;

import org.jspecify.annotations.NullMarked;
