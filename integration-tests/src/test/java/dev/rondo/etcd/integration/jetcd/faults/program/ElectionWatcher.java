package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.LeaderResponse;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Observes an election that gets its first leader after the fault. */
final class ElectionWatcher implements Actor, Election.Listener {
  private static final String NAME = "observer";

  private final Stage stage;
  private final Set<String> heard = new ConcurrentSkipListSet<>();
  private volatile boolean isInformed;

  ElectionWatcher(Stage stage) {
    this.stage = stage;
  }

  @Override
  public void take(RoundStep step) {
    Election elections = stage.client().getElectionClient();
    switch (step) {
      case OPEN -> elections.observe(stage.key(NAME), this);
      case AFTER -> {
        long lease = stage.lease();
        var unused =
            Stage.insist(() -> elections.campaign(stage.key(NAME), lease, Stage.bytes("leader")));
      }
      case CHECK -> {
        Notebook notebook = stage.notebook();
        notebook.check(
            NAME + ": end", Topic.OBSERVER_IS_INFORMED, stage.eventually(() -> isInformed), heard);
        notebook.callbacks(NAME + ": callbacks", Topic.OBSERVER_CALLBACKS, heard);
      }
      case BEFORE, DURING -> {}
    }
  }

  @Override
  public void onNext(LeaderResponse leader) {
    isInformed = true;
  }

  @Override
  public void onError(Throwable failure) {
    heard.add("onError " + failure.getClass().getSimpleName());
    isInformed = true;
  }

  @Override
  public void onCompleted() {
    heard.add("onCompleted");
  }
}
