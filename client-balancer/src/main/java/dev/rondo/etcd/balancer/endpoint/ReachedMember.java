package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;

/**
 * A member that the client is connected to through an endpoint; see {@link EndpointStatus#members}.
 *
 * @param id the ID that the member has reported
 * @param isLearner whether the member is a learner (a non-voting member), according to its latest
 *     status
 * @param isLeader whether the member is the etcd leader, according to the latest status of all
 *     members
 * @param inFlight the number of calls and streams in flight at this member
 * @param verdict the client's current assessment of the member's health
 * @param reason a one-line explanation of the verdict. It is meant for people, and its wording may
 *     change
 */
public record ReachedMember(
    MemberId id,
    boolean isLearner,
    boolean isLeader,
    int inFlight,
    MemberVerdict verdict,
    String reason) {}
