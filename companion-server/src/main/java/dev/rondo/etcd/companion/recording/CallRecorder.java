package dev.rondo.etcd.companion.recording;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.RecordedCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;

/** Hands the calls of all members to the open recordings. This class is thread-safe. */
public final class CallRecorder {
  private static final int CAPACITY = 100_000;

  private record BegunCall(String member, String client, String method, long nanos) {
    RecordedCall until(long end, String status) {
      return new RecordedCall(member, client, method, nanos, end, status);
    }
  }

  private final List<QueuedRecording> recordings = new CopyOnWriteArrayList<>();
  private final Map<Object, BegunCall> waiting = new LinkedHashMap<>(); // guarded by this

  /** Creates a recorder without recordings. */
  public CallRecorder() {}

  /** Starts a recording. */
  public CallRecording open() {
    var recording = new QueuedRecording();
    recordings.add(recording);
    return recording;
  }

  boolean isRecording() {
    return !recordings.isEmpty();
  }

  synchronized void begin(Object call, String member, String client, String method) {
    waiting.put(call, new BegunCall(member, client, method, System.nanoTime()));
  }

  /** Does nothing unless the call has begun and has not ended. */
  synchronized void end(Object call, Status.Code status) {
    var begun = waiting.remove(call);
    if (begun != null) {
      var ended = begun.until(System.nanoTime(), status.name());
      for (var recording : recordings) {
        recording.add(ended);
      }
    }
  }

  private final class QueuedRecording implements CallRecording {
    private final Queue<RecordedCall> ended = new ArrayDeque<>(); // guarded by the recorder

    void add(RecordedCall call) {
      if (ended.size() == CAPACITY) {
        ended.remove();
      }
      ended.add(call);
    }

    @Override
    public List<RecordedCall> takeEnded() {
      synchronized (CallRecorder.this) {
        var taken = List.copyOf(ended);
        ended.clear();
        return taken;
      }
    }

    @Override
    public List<RecordedCall> waiting() {
      synchronized (CallRecorder.this) {
        long now = System.nanoTime();
        return waiting.values().stream().map(call -> call.until(now, "WAITING")).toList();
      }
    }

    @Override
    public void close() {
      recordings.remove(this);
    }
  }
}
