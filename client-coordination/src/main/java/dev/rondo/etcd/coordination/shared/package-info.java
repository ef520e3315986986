/**
 * What all coordination clients of one connection know about their locks. Not exported. {@code
 * HeldLocks} tracks the locks that are held, and {@code ForeignKeys} remembers which lock names
 * have other keys under them.
 */
@NullMarked
package dev.rondo.etcd.coordination.shared;

import org.jspecify.annotations.NullMarked;
