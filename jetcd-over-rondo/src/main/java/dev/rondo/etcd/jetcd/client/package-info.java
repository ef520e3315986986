/**
 * Implements jetcd's client interfaces, with one class for each interface. Start with {@code
 * BridgedClient}.
 */
@NullMarked
package dev.rondo.etcd.jetcd.client;

import org.jspecify.annotations.NullMarked;
