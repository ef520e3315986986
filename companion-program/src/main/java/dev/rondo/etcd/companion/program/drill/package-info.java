/**
 * Runs faults against the programs that call a cluster, and judges their calls. Start at {@link
 * dev.rondo.etcd.companion.program.drill.Drill}. One thread runs all of it.
 */
@NullMarked
package dev.rondo.etcd.companion.program.drill;

import org.jspecify.annotations.NullMarked;
