/**
 * Finds libraries of the application that do not fit, and names them. Start at {@link
 * dev.rondo.etcd.balancer.libraries.LibraryCheck}. Not for users.
 */
@NullMarked
package dev.rondo.etcd.balancer.libraries;

import org.jspecify.annotations.NullMarked;
