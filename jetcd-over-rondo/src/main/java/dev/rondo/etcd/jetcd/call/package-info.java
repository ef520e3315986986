/**
 * Sends jetcd's messages over a Rondo connection, and makes futures and exceptions behave as jetcd
 * applications expect. Start with {@code JetcdCalls}.
 *
 * <p>Three classes limit how long a call waits or is retried: {@code CallLimits}, {@code
 * RetrySettings} and {@code LeaderlessLimit}. {@code DropInSettings} describes how the connection
 * behaves differently for the bridge.
 */
@NullMarked
package dev.rondo.etcd.jetcd.call;

import org.jspecify.annotations.NullMarked;
