/**
 * Tells operators which member is at fault. Routing does not depend on it. Not for users.
 *
 * <p>{@link dev.rondo.etcd.balancer.overview.MemberOverview} takes the samples of a {@code
 * MemberSampler} twice a second. Each member has a {@code LastingVerdict}, which meters show, and a
 * {@code MemberLog}. See {@code docs/decisions/observers.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.overview;

import org.jspecify.annotations.NullMarked;
