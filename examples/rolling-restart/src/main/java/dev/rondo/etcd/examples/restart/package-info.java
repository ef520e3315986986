/**
 * A rolling restart without a failed request, while etcd fails too. {@code RollingRestart} runs it.
 * {@code GrpcOrders} and {@code WebOrders} are the parts to copy: each has a server and its caller.
 */
@NullMarked
package dev.rondo.etcd.examples.restart;

import org.jspecify.annotations.NullMarked;
