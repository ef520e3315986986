package dev.rondo.etcd.balancer.observer;

/**
 * The start of a call.
 *
 * @param operation a name such as {@code put}, {@code lease grant} or {@code lock}. There are only
 *     some dozens, and none contains a key
 * @param isBackground whether the client makes the call by itself, as it does to log in or to
 *     reload a cache, or its settings say so. The context of the current thread then means nothing
 */
public record CallStart(String operation, boolean isBackground) {}
