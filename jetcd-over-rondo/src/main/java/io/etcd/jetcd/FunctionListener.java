package io.etcd.jetcd;

import io.etcd.jetcd.watch.WatchResponse;
import java.util.function.Consumer;

/** A {@link Watch.Listener} that delegates each of its methods to a function. */
record FunctionListener(Consumer<WatchResponse> next, Consumer<Throwable> error, Runnable end)
    implements Watch.Listener {
  @Override
  public void onNext(WatchResponse response) {
    next.accept(response);
  }

  @Override
  public void onError(Throwable failure) {
    error.accept(failure);
  }

  @Override
  public void onCompleted() {
    end.run();
  }
}
