package io.etcd.jetcd.cluster;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Cluster.addMember}. */
public class MemberAddResponse extends AbstractResponse<io.etcd.jetcd.api.MemberAddResponse> {
  private final List<Member> members;

  /** Wraps the protobuf message. */
  public MemberAddResponse(io.etcd.jetcd.api.MemberAddResponse message) {
    super(message, message.getHeader());
    members = listOf(message.getMembersList(), Member::new);
  }

  /** Returns the new member. */
  public Member getMember() {
    return new Member(getResponse().getMember());
  }

  /** Returns all members after the change. */
  public List<Member> getMembers() {
    return members;
  }
}
