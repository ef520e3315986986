package io.etcd.jetcd.common;

import java.util.concurrent.atomic.AtomicBoolean;

/** A base class for a service that can be started and stopped any number of times. */
public abstract class Service implements AutoCloseable {
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** Creates a stopped service. */
  protected Service() {}

  /** Called when a stopped service is started. */
  protected abstract void doStart();

  /** Called when a running service is stopped. */
  protected abstract void doStop();

  /** Returns whether the service was started, and not stopped since. */
  public boolean isRunning() {
    return isStarted.get();
  }

  /** Starts the service if it is not running. */
  public void start() {
    if (!isStarted.getAndSet(true)) {
      doStart();
    }
  }

  /** Stops the service if it is running. */
  public void stop() {
    if (isStarted.getAndSet(false)) {
      doStop();
    }
  }

  /** Stops the service if it is running, and then starts it. */
  public void restart() {
    stop();
    start();
  }

  @Override
  public void close() {
    stop();
  }
}
