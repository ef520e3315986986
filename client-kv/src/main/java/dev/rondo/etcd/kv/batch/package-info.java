/**
 * The internal implementation of batching and bulk operations, which combine single-key calls into
 * one transaction.
 *
 * <p>Start with {@code KvSender}. For the reasons behind the design, see {@code
 * docs/decisions/batching.md}.
 *
 * <ul>
 *   <li>Which calls may share a transaction? See {@code KeyRequest}, {@code BatchKind} and {@code
 *       BatchCapacity}.
 *   <li>When does a call wait? See {@code BatchQueue} and {@code ResponseTimes}.
 *   <li>What happens to a call if its batch fails? See {@code Batch}.
 *   <li>How do {@code putAll}, {@code getAll} and {@code deleteAll} work? See {@code BulkCall}.
 * </ul>
 */
@NullMarked
package dev.rondo.etcd.kv.batch;

import org.jspecify.annotations.NullMarked;
