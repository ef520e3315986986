/**
 * Finds the members behind an endpoint that leads to several members: a DNS name with several
 * addresses, or an L4 (TCP) load balancer. Internal; not for use by applications.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.search.MemberSearch}, which decides whether to open
 * another connection. {@link dev.rondo.etcd.balancer.search.SearchBackoff} decides when. For the
 * reasons, see {@code docs/decisions/one-address.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.search;

import org.jspecify.annotations.NullMarked;
