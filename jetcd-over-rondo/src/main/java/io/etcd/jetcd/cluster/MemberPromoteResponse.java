package io.etcd.jetcd.cluster;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Cluster.promoteMember}. */
public class MemberPromoteResponse
    extends AbstractResponse<io.etcd.jetcd.api.MemberPromoteResponse> {
  private final List<Member> members;

  /** Wraps the protobuf message. */
  public MemberPromoteResponse(io.etcd.jetcd.api.MemberPromoteResponse message) {
    super(message, message.getHeader());
    members = listOf(message.getMembersList(), Member::new);
  }

  /** Returns all members after the change. */
  public List<Member> getMembers() {
    return members;
  }
}
