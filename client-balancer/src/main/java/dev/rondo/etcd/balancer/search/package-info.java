/**
 * Finds the members behind an endpoint that stands for several: a name with several addresses, or a
 * balancer of connections. Not for users.
 *
 * <p>{@link dev.rondo.etcd.balancer.search.MemberSearch} decides whether another connection is
 * worth a try, and {@link dev.rondo.etcd.balancer.search.SearchPace} when. See {@code
 * docs/decisions/one-address.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.search;

import org.jspecify.annotations.NullMarked;
