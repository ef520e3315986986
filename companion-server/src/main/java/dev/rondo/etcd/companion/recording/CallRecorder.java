package dev.rondo.etcd.companion.recording;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.RecordedCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;

/** Hands the calls of all members to the open recordings. This class is thread-safe. */
public final class CallRecorder {
  private static final String DOWN_REASON = "the member went down";

  static final Status GIVEN_UP =
      Status.CANCELLED.withDescription("the client gave up, or its deadline passed");
  static final Status MEMBER_DOWN = Status.UNAVAILABLE.withDescription(DOWN_REASON);

  private static final int CAPACITY = 100_000;
  private static final int MAX_REASON_LENGTH = 200;
  private static final String WAITING = "WAITING";

  private record BegunCall(String member, String client, String method, long nanos) {
    RecordedCall ended(long end, Status status) {
      var reason = Objects.requireNonNullElse(status.getDescription(), "");
      var shortened = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
      return new RecordedCall(
          member, client, method, nanos, end, status.getCode().name(), shortened);
    }

    RecordedCall waiting(long now) {
      return new RecordedCall(member, client, method, nanos, now, WAITING);
    }
  }

  private final List<QueuedRecording> recordings = new CopyOnWriteArrayList<>();
  private final Map<Object, BegunCall> waiting = new LinkedHashMap<>(); // guarded by this
  private final Map<String, DelayedResponses> heldByMember = new HashMap<>(); // guarded by this

  /** Creates a recorder without recordings. */
  public CallRecorder() {}

  /** Starts a recording. */
  public synchronized CallRecording open() {
    catchUp(); // what has ended before is not for this recording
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
  synchronized void end(Object call, Status status) {
    var begun = waiting.remove(call);
    if (begun != null) {
      publish(begun.ended(catchUp(), status));
    }
  }

  /** As {@link #end}, but at a slow member the call ends only when its response leaves. */
  synchronized void answer(Object call, Status status) {
    var begun = waiting.remove(call);
    if (begun != null) {
      var answered = begun.ended(catchUp(), status);
      if (!heldAt(begun.member()).hold(answered)) {
        publish(answered);
      }
    }
  }

  /** Notes how late the responses of a member leave from now on. */
  public synchronized void delay(String member, Duration delay) {
    heldAt(member).delay(delay, catchUp());
  }

  synchronized void pause(String member) {
    catchUp();
    heldAt(member).pause();
  }

  synchronized void resume(String member) {
    heldAt(member).resume(catchUp());
  }

  /** Ends the calls whose responses are lost, because their member went down. */
  synchronized void loseResponses(String member) {
    var held = heldAt(member);
    held.list(catchUp(), MEMBER_DOWN.getCode().name(), DOWN_REASON).forEach(this::publish);
    held.clear();
  }

  private DelayedResponses heldAt(String member) {
    return heldByMember.computeIfAbsent(member, unused -> new DelayedResponses());
  }

  /** Ends the calls whose responses have left slow members by now, and returns that time. */
  private long catchUp() {
    long now = System.nanoTime();
    var sent = new ArrayList<RecordedCall>();
    for (var held : heldByMember.values()) {
      held.takeSent(now, sent);
    }
    sent.sort(Comparator.comparingLong(call -> call.endNanos() - now));
    sent.forEach(this::publish);
    return now;
  }

  private void publish(RecordedCall ended) {
    for (var recording : recordings) {
      recording.add(ended);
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
        catchUp();
        var taken = List.copyOf(ended);
        ended.clear();
        return taken;
      }
    }

    @Override
    public List<RecordedCall> waiting() {
      synchronized (CallRecorder.this) {
        long now = catchUp();
        var calls = new ArrayList<RecordedCall>();
        waiting.values().forEach(call -> calls.add(call.waiting(now)));
        heldByMember.values().forEach(held -> calls.addAll(held.list(now, WAITING, "")));
        calls.sort(Comparator.comparingLong(call -> call.startNanos() - now));
        return List.copyOf(calls);
      }
    }

    @Override
    public void close() {
      synchronized (CallRecorder.this) {
        catchUp();
        recordings.remove(this);
      }
    }

    @Override
    public String toString() {
      return "CallRecording[capacity=" + CAPACITY + "]";
    }
  }
}
