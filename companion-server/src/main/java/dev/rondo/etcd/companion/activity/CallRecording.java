package dev.rondo.etcd.companion.activity;

import java.util.List;

/**
 * A recording of the calls that clients send to any member, over gRPC or through the JSON gateway.
 * Start a recording with {@code CompanionCluster.recordCalls()}, and close it when you are done. A
 * recording is thread-safe.
 *
 * <p>Streams, such as watches and lease renewals, are not recorded. The requests that client
 * libraries send on their own to check a member are not recorded either: {@code Status}, {@code
 * MemberList}, gRPC health checks, reads of the single key {@code \0}, and the small periodic reads
 * with which Rondo checks the member that serves its watches.
 */
public interface CallRecording extends AutoCloseable {
  /**
   * Returns the calls that have ended, in the order in which they ended, and removes them from the
   * recording. A recording holds only the last 100,000 ended calls.
   */
  List<RecordedCall> takeEnded();

  /**
   * Returns the calls that are still waiting for a response, oldest first. Calls to a paused member
   * are included only if a recording was open when the member was paused.
   */
  List<RecordedCall> waiting();

  /** Stops recording new calls. */
  @Override
  void close();
}
