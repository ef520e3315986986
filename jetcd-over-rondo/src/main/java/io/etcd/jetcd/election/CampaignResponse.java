package io.etcd.jetcd.election;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Election.campaign}. */
public class CampaignResponse extends AbstractResponse<io.etcd.jetcd.api.CampaignResponse> {
  private final LeaderKey leader;

  /** Wraps the protobuf message. */
  public CampaignResponse(io.etcd.jetcd.api.CampaignResponse message) {
    super(message, message.getHeader());
    leader = leaderKey(message.getLeader());
  }

  /** Returns the leader key, which the leader passes to {@code proclaim} and {@code resign}. */
  public LeaderKey getLeader() {
    return leader;
  }

  private static LeaderKey leaderKey(io.etcd.jetcd.api.LeaderKey won) {
    return new LeaderKey(won.getName(), won.getKey(), won.getRev(), won.getLease());
  }
}
