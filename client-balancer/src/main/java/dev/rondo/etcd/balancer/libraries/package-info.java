/**
 * Finds libraries of the application that do not fit, and names them. Start at {@link
 * dev.rondo.etcd.balancer.libraries.LibraryCheck}. {@code NettyFlightRecorder} works around a class
 * loader leak in Netty. Not for users.
 */
@NullMarked
package dev.rondo.etcd.balancer.libraries;

import org.jspecify.annotations.NullMarked;
