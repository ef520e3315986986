/**
 * Detects incompatible versions of gRPC, Netty, protobuf and Guava on the application's class path,
 * and tells the user which libraries to change. Internal; not for use by applications.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.libraries.LibraryCheck}. {@code NettyFlightRecorder}
 * and {@code NettyThreadLocals} are unrelated to that check, and work around class loader leaks in
 * Netty.
 */
@NullMarked
package dev.rondo.etcd.balancer.libraries;

import org.jspecify.annotations.NullMarked;
