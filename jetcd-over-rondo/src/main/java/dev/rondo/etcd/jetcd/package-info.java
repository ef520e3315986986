/** jetcd's API over a client of Rondo; see {@link dev.rondo.etcd.jetcd.RondoJetcd}. */
@NullMarked
package dev.rondo.etcd.jetcd;

import org.jspecify.annotations.NullMarked;
