package io.etcd.jetcd.cluster;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Cluster.updateMember}. */
public class MemberUpdateResponse extends AbstractResponse<io.etcd.jetcd.api.MemberUpdateResponse> {
  private final List<Member> members;

  /** Wraps the protobuf message. */
  public MemberUpdateResponse(io.etcd.jetcd.api.MemberUpdateResponse message) {
    super(message, message.getHeader());
    members = listOf(message.getMembersList(), Member::new);
  }

  /** Returns all members after the change. */
  public List<Member> getMembers() {
    return members;
  }
}
