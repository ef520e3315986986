/**
 * What all client modules run on: the clock, timers, random numbers and threads, and the calls to
 * the application's listeners and observers. This package is internal.
 *
 * <p>Start with {@code Scheduler}. A connection gets its time, timers, random numbers and threads
 * from its scheduler, so that tests can run it on simulated time.
 *
 * <ul>
 *   <li>{@code SystemScheduler} is the implementation with real threads, and {@code
 *       ElasticExecutor} decides how many of those threads run callbacks.
 *   <li>{@code TaskLoop} runs a component's tasks one at a time, so that its mutable state needs no
 *       lock.
 *   <li>{@code CloseWait} defines how long each {@code close()} method waits.
 *   <li>{@code BackgroundCodec} decides which thread decodes the values of a cache.
 *   <li>{@code Listeners} keeps and calls the listeners for one kind of event.
 *   <li>{@code CallObservers} creates an {@code ObservedCall} for each call. {@code StatusRegistry}
 *       lists leases, watches and caches for monitoring.
 *   <li>{@code LibraryCheck} detects incompatible versions of gRPC, Netty, protobuf and Guava.
 *       {@code NettyFlightRecorder} and {@code NettyThreadLocals} work around class loader leaks in
 *       Netty.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.balancer.internal.runtime;

import org.jspecify.annotations.NullMarked;
