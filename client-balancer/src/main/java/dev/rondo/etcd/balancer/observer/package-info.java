/**
 * The hook for metrics and tracing. Start with {@link
 * dev.rondo.etcd.balancer.observer.CallObserver}, which is notified of each call. Integrations log
 * the exceptions of listeners with {@link dev.rondo.etcd.balancer.observer.RedactedException}.
 */
@NullMarked
package dev.rondo.etcd.balancer.observer;

import org.jspecify.annotations.NullMarked;
