/**
 * The internal implementation of {@code transact}, which runs the application's function until its
 * writes are committed without a conflict. Start with {@code TransactCall}. In this package, keys
 * do not include the namespace prefix, which is added when a request or a {@code Footprint} is
 * built.
 *
 * <ul>
 *   <li>What does a commit compare? See {@code ReadSet}.
 *   <li>Why does a call wait? See {@code CommitTurns} and {@code RunQueue}.
 *   <li>Why does a repeated run send no read? See {@code CommittedKeys}.
 * </ul>
 *
 * <p>For the reasons behind the design, see {@code docs/decisions/writes.md}.
 */
@NullMarked
package dev.rondo.etcd.kv.transact.run;

import org.jspecify.annotations.NullMarked;
