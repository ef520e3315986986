/**
 * Reports persistent member faults to operators, in the log and in metrics. Routing does not depend
 * on this package. Internal; not for use by applications.
 *
 * <p>Start with {@link dev.rondo.etcd.balancer.overview.MemberOverview}, which gets samples from a
 * {@code MemberSampler} twice a second. For each member, a {@code DebouncedVerdict} holds the
 * verdict that metrics show, and a {@code MemberLog} writes the log lines. For the reasons, see
 * {@code docs/decisions/observers.md}.
 */
@NullMarked
package dev.rondo.etcd.balancer.overview;

import org.jspecify.annotations.NullMarked;
