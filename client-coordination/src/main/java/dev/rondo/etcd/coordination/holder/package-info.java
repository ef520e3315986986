/**
 * Calls the code of a lock holder, and logs what that code throws. Not exported. {@code
 * LossNotifier} lets a holder stop before the client deletes the key of a lost lock.
 */
@NullMarked
package dev.rondo.etcd.coordination.holder;

import org.jspecify.annotations.NullMarked;
