/**
 * Tests the classes that threads share; see {@link dev.rondo.etcd.testing.races.Races}. Such tests
 * have the tag {@code races}. They use JUnit's assertions, because Lincheck rewrites every class
 * that they use, and AssertJ has many.
 */
@NullMarked
package dev.rondo.etcd.testing.races;

import org.jspecify.annotations.NullMarked;
