/**
 * Formats durations and sizes for Rondo's exception and log messages, so that all modules print
 * them in the same way. Not for applications.
 */
@NullMarked
package dev.rondo.etcd.api.internal.units;

import org.jspecify.annotations.NullMarked;
