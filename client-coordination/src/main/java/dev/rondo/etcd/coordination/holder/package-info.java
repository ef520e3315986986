/**
 * Runs a lock holder's loss listeners, and logs exceptions from application code. Not exported.
 * {@code LossNotifier} gives a holder time to stop before the client deletes the key of a lost
 * lock. {@code FailureLog} decides whether a failure is logged with its stack trace.
 */
@NullMarked
package dev.rondo.etcd.coordination.holder;

import org.jspecify.annotations.NullMarked;
