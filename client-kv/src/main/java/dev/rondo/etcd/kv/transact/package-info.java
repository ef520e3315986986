/** Transactions as ordinary code. Start at {@link dev.rondo.etcd.kv.transact.Transaction}. */
@NullMarked
package dev.rondo.etcd.kv.transact;

import org.jspecify.annotations.NullMarked;
