/**
 * The balancer's own requests to members. Not for users.
 *
 * <p>Each connection has a {@code MemberProber}, which sends all its probes. {@code
 * ProbeCredentials} decides which token they carry, and {@code ProbeResponse} what their end means.
 * {@code TokenCheck} is the one probe that takes several steps.
 */
@NullMarked
package dev.rondo.etcd.balancer.probe;

import org.jspecify.annotations.NullMarked;
