/**
 * Provides time, timers, random numbers and threads. Start with {@link
 * dev.rondo.etcd.balancer.internal.time.Scheduler}: a connection gets all of these from its
 * scheduler, so that tests can run it on simulated time.
 *
 * <ul>
 *   <li>{@code SystemScheduler} is the implementation with real threads, and {@code
 *       ElasticExecutor} decides how many of those threads run callbacks.
 *   <li>{@code TaskLoop} runs a component's tasks one at a time, so that its mutable state needs no
 *       lock.
 *   <li>{@code CloseWait} defines how long each {@code close()} method waits.
 *   <li>{@code BackgroundCodec} decides which thread decodes the values of a cache.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.time;

import org.jspecify.annotations.NullMarked;
