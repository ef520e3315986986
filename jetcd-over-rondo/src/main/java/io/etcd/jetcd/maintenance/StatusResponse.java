package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Maintenance.statusMember}. */
public class StatusResponse extends AbstractResponse<io.etcd.jetcd.api.StatusResponse> {

  /** Wraps a message. */
  public StatusResponse(io.etcd.jetcd.api.StatusResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the version of etcd. */
  public String getVersion() {
    return getResponse().getVersion();
  }

  /** Returns the size of the database file in bytes. */
  public long getDbSize() {
    return getResponse().getDbSize();
  }

  /** Returns how many bytes of that file are in use. */
  public long getDbSizeInUse() {
    return getResponse().getDbSizeInUse();
  }

  /** Returns the id of the leader; 0 if the member knows none. */
  public long getLeader() {
    return getResponse().getLeader();
  }

  /** Returns the index of the last committed entry. */
  public long getRaftIndex() {
    return getResponse().getRaftIndex();
  }

  /** Returns the index of the last applied entry. */
  public long getRaftAppliedIndex() {
    return getResponse().getRaftAppliedIndex();
  }

  /** Returns the current term. */
  public long getRaftTerm() {
    return getResponse().getRaftTerm();
  }

  /** Returns the alarms and other problems of the member. */
  public List<String> getErrorList() {
    return getResponse().getErrorsList();
  }

  /** Returns whether the member has no vote. */
  public boolean isLearner() {
    return getResponse().getIsLearner();
  }
}
