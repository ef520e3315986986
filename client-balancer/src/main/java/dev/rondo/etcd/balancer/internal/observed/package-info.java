/**
 * Notifies the application's call observers and listeners.
 *
 * <p>{@code Listeners} keeps and calls the listeners for one kind of event.
 *
 * <p>{@code CallObservers} creates an {@code ObservedCall} for each call. The {@code ObservedCall}
 * is passed to the requests that make up the call in their {@code CallSettings}. {@code
 * GuardedObserver} keeps a faulty observer from breaking a call. {@code StatusRegistry} lists
 * leases, watches and caches for monitoring.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.observed;

import org.jspecify.annotations.NullMarked;
