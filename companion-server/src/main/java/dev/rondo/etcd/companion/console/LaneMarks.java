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

  private record LaneCell(long column, int row) {}

  JsonArray toJson(
      List<MemberSnapshot> members, List<RecordedCall> ended, List<RecordedCall> waiting) {
    var lanes = new JsonArray();
    for (var member : members) {
      Predicate<RecordedCall> isOwn = call -> call.member().equals(member.name());
      var lane = new JsonObject();
      lane.add("ok", marks(ended, isOwn.and(RecordedCall::isOk)));
      lane.add("failed", marks(ended, isOwn.and(call -> !call.isOk())));
      lane.add("waiting", marks(waiting, isOwn));
      lanes.add(lane);
    }
    return lanes;
  }

  /** Each mark is the milliseconds since the end of a call, and the microseconds that it took. */
  private JsonArray marks(List<RecordedCall> calls, Predicate<RecordedCall> filter) {
    var marks = new JsonArray();
    var occupied = new HashSet<LaneCell>();
    for (var call : calls) {
      long age = nowNanos - call.endNanos();
      long micros = TimeUnit.NANOSECONDS.toMicros(call.endNanos() - call.startNanos());
      if (filter.test(call) && occupied.add(cell(age, micros))) {
        var mark = new JsonArray();
        mark.add(TimeUnit.NANOSECONDS.toMillis(age));
        mark.add(micros);
        marks.add(mark);
      }
    }
    return marks;
  }

  private LaneCell cell(long ageNanos, long micros) {
    return new LaneCell(
        ageNanos * COLUMNS / window.toNanos(), (int) (ROWS_PER_DECADE * Math.log10(micros + 1.0)));
  }
}
