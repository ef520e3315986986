/**
 * Runs the code of a transaction until it commits. Start at {@code TransactCall}. Keys are those of
 * the client's namespace until they are put into a request.
 *
 * <ul>
 *   <li>What does a commit compare? {@code ReadSet}.
 *   <li>Why does a call wait? {@code CommitTurns} and {@code RunQueue}.
 * </ul>
 *
 * <p>See {@code docs/decisions/writes.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.transact.run;

import org.jspecify.annotations.NullMarked;
