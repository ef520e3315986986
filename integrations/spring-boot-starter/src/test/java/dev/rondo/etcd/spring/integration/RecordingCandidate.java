package dev.rondo.etcd.spring.integration;

import java.util.List;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;

/** Adds its callbacks to a list that all candidates of a test share. */
class RecordingCandidate extends AbstractCandidate {
  private final List<String> calls;

  RecordingCandidate(String id, List<String> calls) {
    super(id, ElectionStore.ROLE);
    this.calls = calls;
  }

  @Override
  public void onGranted(Context context) throws InterruptedException {
    calls.add(getId() + " granted");
  }

  @Override
  public void onRevoked(Context context) {
    calls.add(getId() + " revoked");
  }
}
