/**
 * The hook for metrics and traces. Start at {@link dev.rondo.etcd.balancer.observer.CallObserver}.
 */
@NullMarked
package dev.rondo.etcd.balancer.observer;

import org.jspecify.annotations.NullMarked;
