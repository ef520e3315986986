package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.lock.LockResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks for a free lock during the fault, and cancels if that takes long. Its lease lives on. */
final class ImpatientLocker implements Actor {
  private static final String NAME = "impatient locker";

  private final Stage stage;
  private long lease;
  private boolean isCancelled;

  ImpatientLocker(Stage stage) {
    this.stage = stage;
  }

  @Override
  public void take(RoundStep step) {
    switch (step) {
      case OPEN -> lease = stage.lease();
      case DURING -> {
        CompletableFuture<LockResponse> lock = lock(lease);
        lock.handle((held, failure) -> "").completeOnTimeout("", 500, TimeUnit.MILLISECONDS).join();
        isCancelled = lock.cancel(true);
      }
      case CHECK -> {
        boolean isFree = !isCancelled || stage.eventually(lock(stage.lease())::isDone);
        stage.notebook().check(NAME + ": end", Topic.CANCELLED_LOCK_IS_FREE, isFree, "blocked");
      }
      case BEFORE, AFTER -> {}
    }
  }

  private CompletableFuture<LockResponse> lock(long owner) {
    return stage.client().getLockClient().lock(stage.key(NAME), owner);
  }
}
