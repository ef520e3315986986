/**
 * Keeps the data of a cluster in a directory: a snapshot, and a journal of the entries after it.
 * Start with {@link dev.rondo.etcd.companion.data.DataDirectory}. {@code DiskJournal} writes the
 * journal, and {@code JournalReader} reads it. Every later version must read what this one writes;
 * {@code docs/decisions/stored-data.md} has the format.
 */
@NullMarked
package dev.rondo.etcd.companion.data;

import org.jspecify.annotations.NullMarked;
