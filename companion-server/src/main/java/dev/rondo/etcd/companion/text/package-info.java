/**
 * Formats durations and sizes for messages, with {@link dev.rondo.etcd.companion.text.UnitText}.
 */
@NullMarked
package dev.rondo.etcd.companion.text;

import org.jspecify.annotations.NullMarked;
