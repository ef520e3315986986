/**
 * jetcd's API, implemented on top of Rondo. Start with {@link io.etcd.jetcd.Client#builder}.
 *
 * <p>The names and signatures in this package and its subpackages match jetcd's. As in jetcd, they
 * have no nullness annotations, so that Kotlin applications compile unchanged.
 */
package io.etcd.jetcd;
