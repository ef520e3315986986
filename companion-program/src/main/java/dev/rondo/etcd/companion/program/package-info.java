/**
 * The companion server as a program. It uses only the public API of the library.
 *
 * <p>Start at {@link dev.rondo.etcd.companion.program.CompanionMain}. An {@code Invocation} parses
 * the arguments into {@code ServerFlags}, which configure the cluster, or refuses those of {@code
 * UnsupportedFlags}. A {@code ConfigFile} becomes arguments too, and {@code Findings} collects all
 * refusals and warnings. {@code ProcessExit} has all the ways in which the process ends.
 */
@NullMarked
package dev.rondo.etcd.companion.program;

import org.jspecify.annotations.NullMarked;
