/**
 * Read-modify-write transactions, written as ordinary Java code that the client runs again after a
 * conflict. Start with {@link dev.rondo.etcd.kv.transact.Transaction}.
 */
@NullMarked
package dev.rondo.etcd.kv.transact;

import org.jspecify.annotations.NullMarked;
