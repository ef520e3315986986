package dev.rondo.etcd.balancer.observer;

/**
 * Describes a call that is starting.
 *
 * @param operation the name of the operation, such as {@code put}, {@code lease grant} or {@code
 *     lock}. There are only a few dozen names and none contains a key, so they are suitable as
 *     metric tags
 * @param isBackground whether the client makes the call on its own initiative, for example to
 *     authenticate or to reload a cache, or the call's settings mark it as a background call. The
 *     current thread's context is unrelated to a background call
 */
public record CallStart(String operation, boolean isBackground) {}
