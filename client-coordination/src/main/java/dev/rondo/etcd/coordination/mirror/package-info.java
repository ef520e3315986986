/**
 * Lets many contenders of one client wait for the same lock on a single watch. Not exported. Start
 * with {@code QueueMirror}.
 */
@NullMarked
package dev.rondo.etcd.coordination.mirror;

import org.jspecify.annotations.NullMarked;
