/**
 * Sends jetcd's messages over a connection, and gives futures and failures the form that jetcd's
 * users expect. Start at {@code JetcdCalls}.
 */
@NullMarked
package dev.rondo.etcd.jetcd.call;

import org.jspecify.annotations.NullMarked;
