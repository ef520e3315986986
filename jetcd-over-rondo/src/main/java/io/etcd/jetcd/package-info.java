/**
 * jetcd's clients, with Rondo beneath. Start at {@link io.etcd.jetcd.Client#builder}.
 *
 * <p>All names and signatures in this package and below are jetcd's. Like there, nullness is
 * unspecified, so that Kotlin programs compile unchanged.
 */
package io.etcd.jetcd;
