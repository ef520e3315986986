package dev.rondo.etcd.companion.activity;

import java.util.List;

/**
 * Records the calls that reach any member, by gRPC or through the JSON gateway, until it is closed.
 * It is thread-safe.
 *
 * <p>Streams, such as watches and lease renewals, are not recorded. Nor are the probes that clients
 * send by themselves: {@code Status}, {@code MemberList}, health checks, reads of the single key
 * {@code \0}, and the heartbeats of Rondo's watches.
 */
public interface CallRecording extends AutoCloseable {
  /**
   * Removes and returns the calls that have ended, in the order of their ends. A recording keeps
   * the latest 100,000.
   */
  List<RecordedCall> takeEnded();

  /**
   * Returns the calls that have no response yet, oldest first. That includes calls to a paused
   * member, if it was paused while a recording was open.
   */
  List<RecordedCall> waiting();

  /** Stops recording new calls. */
  @Override
  void close();
}
