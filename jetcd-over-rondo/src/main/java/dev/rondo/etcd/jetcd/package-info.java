/**
 * Provides jetcd's API on top of an existing Rondo client. Start with {@link
 * dev.rondo.etcd.jetcd.RondoJetcd}.
 */
@NullMarked
package dev.rondo.etcd.jetcd;

import org.jspecify.annotations.NullMarked;
