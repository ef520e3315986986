package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.kv.RangeResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The release of a lock whose next contender is a {@link Waiter} of the same client. The holder
 * deletes its own key and reads the waiter's key in one transaction, so the waiter needs neither a
 * watch event nor a read of its own.
 *
 * @param successor the waiter's key
 * @param onEnd must be called once, with the result of that read, or with null if the transaction
 *     has failed
 */
public record Handover(Bytes successor, Consumer<@Nullable RangeResult> onEnd) {}
