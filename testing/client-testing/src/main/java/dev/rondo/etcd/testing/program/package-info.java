/** Runs Java programs in a JVM of their own, and finds the other programs that tests need. */
@NullMarked
package dev.rondo.etcd.testing.program;

import org.jspecify.annotations.NullMarked;
