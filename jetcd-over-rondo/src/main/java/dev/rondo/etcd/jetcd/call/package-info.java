/**
 * Sends jetcd's messages over a connection, and gives futures and failures the form that jetcd's
 * users expect. Start at {@code JetcdCalls}.
 *
 * <p>A call ends by {@code CallLimits}, {@code RetrySettings} or {@code LeaderlessLimit}. {@code
 * DropInSettings} has what the connection does differently for it.
 */
@NullMarked
package dev.rondo.etcd.jetcd.call;

import org.jspecify.annotations.NullMarked;
