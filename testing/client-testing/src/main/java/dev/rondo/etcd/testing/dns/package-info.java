/** Runs a DNS server whose records a test can change. */
@NullMarked
package dev.rondo.etcd.testing.dns;

import org.jspecify.annotations.NullMarked;
