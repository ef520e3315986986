/**
 * State and helpers that the coordination classes share. Not exported. For each connection, {@code
 * HeldLocks} tracks the locks that are held or awaited, and {@code ForeignKeys} remembers which
 * lock names have other keys under them.
 */
@NullMarked
package dev.rondo.etcd.coordination.shared;

import org.jspecify.annotations.NullMarked;
