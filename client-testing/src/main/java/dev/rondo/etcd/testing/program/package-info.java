/**
 * Runs Java programs in a JVM of their own, with {@link
 * dev.rondo.etcd.testing.program.JavaProgram}.
 */
@NullMarked
package dev.rondo.etcd.testing.program;

import org.jspecify.annotations.NullMarked;
