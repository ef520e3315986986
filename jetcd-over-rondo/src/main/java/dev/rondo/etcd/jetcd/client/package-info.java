/** Implements jetcd's interfaces, a class for each. Start at {@code BridgedClient}. */
@NullMarked
package dev.rondo.etcd.jetcd.client;

import org.jspecify.annotations.NullMarked;
