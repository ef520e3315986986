package io.etcd.jetcd.cluster;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Cluster.removeMember}. */
public class MemberRemoveResponse extends AbstractResponse<io.etcd.jetcd.api.MemberRemoveResponse> {
  private final List<Member> members;

  /** Wraps the protobuf message. */
  public MemberRemoveResponse(io.etcd.jetcd.api.MemberRemoveResponse message) {
    super(message, message.getHeader());
    members = listOf(message.getMembersList(), Member::new);
  }

  /** Returns all members after the change. */
  public List<Member> getMembers() {
    return members;
  }
}
