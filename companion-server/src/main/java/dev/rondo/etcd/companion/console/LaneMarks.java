package dev.rondo.etcd.companion.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.activity.RecordedCall;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Turns calls into the marks of the members' lanes. Calls that would cover each other share a mark,
 * so a frame does not grow with the number of calls, and no slow or failed call is left out.
 */
record LaneMarks(long nowNanos, Duration window) {
  private static final int COLUMNS = 300;
  private static final int ROWS_PER_DECADE = 8;

  /** Failures share a mark only if their methods and their statuses are equal. */
  private record LaneCell(long column, int row, List<String> failure) {}

  JsonArray toJson(
      List<MemberSnapshot> members, List<RecordedCall> ended, List<RecordedCall> waiting) {
    var lanes = new JsonArray();
    for (var member : members) {
      Predicate<RecordedCall> isOwn = call -> call.member().equals(member.name());
      var lane = new JsonObject();
      lane.add("ok", marks(ended, isOwn.and(RecordedCall::isOk), false));
      lane.add("failed", marks(ended, isOwn.and(call -> !call.isOk()), true));
      lane.add("waiting", marks(waiting, isOwn, false));
      lanes.add(lane);
    }
    return lanes;
  }

  /**
   * Each mark is the milliseconds since the end of a call, and the microseconds that it took. That
   * of a failure goes on with the method, the status, the reason and the client.
   */
  private JsonArray marks(
      List<RecordedCall> calls, Predicate<RecordedCall> filter, boolean areFailures) {
    var marks = new JsonArray();
    var occupied = new HashSet<LaneCell>();
    for (var call : calls) {
      long age = nowNanos - call.endNanos();
      long micros = TimeUnit.NANOSECONDS.toMicros(call.endNanos() - call.startNanos());
      List<String> failure = areFailures ? List.of(call.method(), call.status()) : List.of();
      if (filter.test(call) && occupied.add(cell(age, micros, failure))) {
        var mark = new JsonArray();
        mark.add(TimeUnit.NANOSECONDS.toMillis(age));
        mark.add(micros);
        if (areFailures) {
          List.of(call.method(), call.status(), call.reason(), call.client()).forEach(mark::add);
        }
        marks.add(mark);
      }
    }
    return marks;
  }

  private LaneCell cell(long ageNanos, long micros, List<String> failure) {
    return new LaneCell(
        ageNanos * COLUMNS / window.toNanos(),
        (int) (ROWS_PER_DECADE * Math.log10(micros + 1.0)),
        failure);
  }
}
