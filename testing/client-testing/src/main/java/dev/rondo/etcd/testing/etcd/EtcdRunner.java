package dev.rondo.etcd.testing.etcd;

/** Starts and ends one etcd, which keeps its data. Each method returns once it has taken effect. */
public interface EtcdRunner extends AutoCloseable {
  /**
   * Starts etcd. Returns once the other members can reach it, which may be before it serves
   * clients.
   */
  void start();

  /** Kills etcd. */
  void kill();

  /** Terminates etcd gracefully, so that a leader transfers its leadership first. */
  void stop();

  /** Freezes etcd: connections stay open, and requests get no response. */
  void pause();

  /** Resumes a frozen etcd. Has no effect if it is not frozen. */
  void resume();

  /** Returns whether etcd is running or paused. */
  boolean isRunning();

  /** Ends etcd permanently. */
  @Override
  void close();
}
