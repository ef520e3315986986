/**
 * An etcd-compatible cluster that runs inside one JVM, for tests, development and demos. Start with
 * {@link dev.rondo.etcd.companion.CompanionCluster}, or with {@link
 * dev.rondo.etcd.companion.CompanionExtension} for JUnit tests. Only this package and {@code
 * dev.rondo.etcd.companion.activity} are public API. All other packages of this module are
 * internal.
 */
@NullMarked
package dev.rondo.etcd.companion;

import org.jspecify.annotations.NullMarked;
