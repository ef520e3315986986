package dev.rondo.etcd.companion.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class CallRecorderTest {
  @Test
  void aRecordingThatNobodyReadsKeepsTheLatestCalls() {
    var recorder = new CallRecorder();
    try (var recording = recorder.open()) {
      for (int i = 0; i < 150_000; i++) {
        recorder.begin(i, "m0", "client " + i, "Put");
        recorder.end(i, Status.OK);
      }

      var calls = recording.takeEnded();

      assertThat(calls).hasSize(100_000);
      assertThat(calls.get(0).client()).isEqualTo("client 50000");
      assertThat(recording.waiting()).isEmpty();
    }
    assertThat(recorder.isRecording()).isFalse();
  }
}
