package dev.rondo.etcd.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.RecordedCall;

/** Checks the user agents that a server receives. */
public final class UserAgents {

  /** Makes calls to a server. */
  public interface Caller {
    void call(String endpoint) throws Exception;
  }

  private UserAgents() {}

  /** Asserts that each user agent is {@code prefix}, then Rondo with its version, then gRPC. */
  public static void assertAllBeginWith(String prefix, Caller caller) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().members(1).start();
        CallRecording recording = cluster.recordCalls()) {
      caller.call(cluster.endpoints().get(0));

      assertThat(recording.takeEnded().stream().map(RecordedCall::client))
          .isNotEmpty()
          .allSatisfy(
              agent ->
                  assertThat(agent).startsWith(prefix + "rondo/" + ProjectVersion.VALUE + " grpc"));
    }
  }
}
