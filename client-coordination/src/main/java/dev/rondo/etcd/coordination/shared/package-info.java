/**
 * State and helpers that the coordination classes share. Not exported. For each connection, {@code
 * HeldLocks} tracks the locks that are held, and {@code ForeignKeys} remembers which lock names
 * have other keys under them.
 */
@NullMarked
package dev.rondo.etcd.coordination.shared;

import org.jspecify.annotations.NullMarked;
