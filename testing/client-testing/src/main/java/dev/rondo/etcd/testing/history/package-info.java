/**
 * Records the operations of many clients on an etcd cluster, and checks whether they are
 * linearizable.
 *
 * <p>Start with {@link dev.rondo.etcd.testing.history.History}. It records the operations of all
 * threads, and its {@code check} method returns a {@link dev.rondo.etcd.testing.history.Verdict}.
 * {@link dev.rondo.etcd.testing.history.Operation} and {@link
 * dev.rondo.etcd.testing.history.Result} define what can be recorded. The package does not depend
 * on a client: each test translates the calls of the client that it uses.
 */
@NullMarked
package dev.rondo.etcd.testing.history;

import org.jspecify.annotations.NullMarked;
