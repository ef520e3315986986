/**
 * Time, timers, randomness and threads. A connection gets all of them from its {@link
 * dev.rondo.etcd.balancer.internal.time.Scheduler}, so that tests can run it on simulated time.
 *
 * <p>{@code SystemScheduler} has the real threads, and {@code ElasticExecutor} decides how many of
 * them run callbacks. State that changes is confined to a {@code TaskLoop}. {@code CloseWait} has
 * the rule for every {@code close()}. {@code BackgroundCodec} decides which thread decodes for a
 * cache.
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.time;

import org.jspecify.annotations.NullMarked;
