package io.etcd.jetcd.cluster;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Cluster.listMember}. */
public class MemberListResponse extends AbstractResponse<io.etcd.jetcd.api.MemberListResponse> {
  private final List<Member> members;

  /** Wraps the protobuf message. */
  public MemberListResponse(io.etcd.jetcd.api.MemberListResponse message) {
    super(message, message.getHeader());
    members = listOf(message.getMembersList(), Member::new);
  }

  /** Returns all members. */
  public List<Member> getMembers() {
    return members;
  }
}
