package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;

/**
 * A member to which the client has a connection, behind some endpoint.
 *
 * @param id the ID that the member has reported
 * @param isLearner whether it is a learner, according to its latest report
 * @param isLeader whether it is the leader, according to the latest reports of all members
 * @param inFlight the number of calls and streams in flight there
 * @param verdict what the client thinks of the member
 * @param reason the evidence for that verdict, in one line for people. The text may change.
 */
public record ReachedMember(
    MemberId id,
    boolean isLearner,
    boolean isLeader,
    int inFlight,
    MemberVerdict verdict,
    String reason) {}
