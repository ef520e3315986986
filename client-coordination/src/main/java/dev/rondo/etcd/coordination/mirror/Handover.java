package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The release of a lock whose next contender is a {@link Waiter} of the same client. The holder
 * deletes its own key and reads the waiter's key in one transaction, so the waiter needs neither a
 * watch event nor a read of its own.
 *
 * @param txn the transaction that the holder has to send
 * @param onEnd must be called once, with the result of the transaction, or with null if it has
 *     failed
 */
public record Handover(Txn txn, Consumer<@Nullable TxnResult> onEnd) {}
