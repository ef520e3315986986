/**
 * A program for each feature of the etcd 3.4 release, which runs it with and without the feature.
 * The results are in {@code examples/etcd-3.4/README.md}.
 */
@NullMarked
package dev.rondo.etcd.examples.etcd34;

import org.jspecify.annotations.NullMarked;
