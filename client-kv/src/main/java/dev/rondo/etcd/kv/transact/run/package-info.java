/**
 * Runs the code of a transaction until it commits. Start at {@code TransactCall}. Keys are those of
 * the client's namespace until they are put into a request.
 */
@NullMarked
package dev.rondo.etcd.kv.transact.run;

import org.jspecify.annotations.NullMarked;
