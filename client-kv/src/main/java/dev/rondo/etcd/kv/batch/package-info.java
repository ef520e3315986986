/**
 * Sends calls of single keys together, as one transaction. Not for users.
 *
 * <p>Start with {@code KvSender}; see {@code docs/decisions/batching.md}.
 *
 * <ul>
 *   <li>Which calls may share a transaction? {@code KeyRequest}, {@code BatchKind} and {@code
 *       BatchSpace}.
 *   <li>When does a call wait? {@code BatchQueue}.
 *   <li>What does a call learn if its batch fails? {@code Batch}.
 *   <li>How do {@code putAll} and the like work? {@code BulkCall}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.kv.batch;

import org.jspecify.annotations.NullMarked;
