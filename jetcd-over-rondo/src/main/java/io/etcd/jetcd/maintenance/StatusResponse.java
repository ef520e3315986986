package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Maintenance.statusMember}. */
public class StatusResponse extends AbstractResponse<io.etcd.jetcd.api.StatusResponse> {

  /** Wraps the protobuf message. */
  public StatusResponse(io.etcd.jetcd.api.StatusResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the member's etcd version. */
  public String getVersion() {
    return getResponse().getVersion();
  }

  /** Returns the size of the database file in bytes. */
  public long getDbSize() {
    return getResponse().getDbSize();
  }

  /** Returns the number of bytes in the database file that are in use. */
  public long getDbSizeInUse() {
    return getResponse().getDbSizeInUse();
  }

  /** Returns the leader's member ID, or 0 if the member does not know of a leader. */
  public long getLeader() {
    return getResponse().getLeader();
  }

  /** Returns the index of the last committed entry in the member's Raft log. */
  public long getRaftIndex() {
    return getResponse().getRaftIndex();
  }

  /** Returns the index of the last Raft log entry that the member has applied. */
  public long getRaftAppliedIndex() {
    return getResponse().getRaftAppliedIndex();
  }

  /** Returns the member's current Raft term. */
  public long getRaftTerm() {
    return getResponse().getRaftTerm();
  }

  /** Returns the alarms and other problems that the member reports. */
  public List<String> getErrorList() {
    return getResponse().getErrorsList();
  }

  /** Returns whether the member is a learner, which receives the data but does not vote. */
  public boolean isLearner() {
    return getResponse().getIsLearner();
  }
}
