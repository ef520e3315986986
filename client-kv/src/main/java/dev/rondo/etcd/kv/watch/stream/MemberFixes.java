package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the member of one stream for its version, when that is first needed. Accessed only by tasks
 * of the {@link WatchManager}.
 */
final class MemberFixes {
  private final WatchManager manager;
  private final List<Consumer<WatchFixes>> waiting = new ArrayList<>(); // for the response
  private @Nullable WatchFixes known;

  MemberFixes(WatchManager manager) {
    this.manager = manager;
  }

  /**
   * Returns whether the member is known to respond to progress requests in order.
   *
   * @param reportedVersion of the stream's connection, which counts until the member was asked
   */
  boolean isProgressOrdered(String reportedVersion) {
    return (known == null ? WatchFixes.of(reportedVersion) : known).isProgressOrdered();
  }

  /**
   * Passes the fixes to {@code then}, now or in a later task; none if the member does not respond.
   *
   * @param memberId from the responses of the stream
   */
  void request(MemberKey member, long memberId, Consumer<WatchFixes> then) {
    if (known != null) {
      then.accept(known);
      return;
    }
    Calls pinned;
    try {
      pinned = manager.calls().with(CallSettings.DEFAULT).background().at(member);
    } catch (IllegalArgumentException e) {
      then.accept(WatchFixes.NONE); // the endpoint was removed, so the stream will end as well
      return;
    }
    waiting.add(then);
    if (waiting.size() == 1) {
      var unused =
          pinned
              .call(
                  Rpcs.Maintenance.STATUS,
                  StatusRequest.getDefaultInstance(),
                  status -> fixes(status, memberId))
              .whenComplete(
                  (fixes, failure) -> manager.tasks().execute(() -> received(fixes, failure)));
    }
  }

  private static WatchFixes fixes(StatusResponse status, long memberId) {
    WatchFixes fixes = WatchFixes.of(status.getVersion());
    return status.getHeader().getMemberId() == memberId ? fixes : fixes.ofAnotherMember();
  }

  private void received(@Nullable WatchFixes fixes, @Nullable Throwable failure) {
    // Versions that restrict this call to administrators are new enough.
    boolean isRestricted = hasCode(failure, Code.PERMISSION_DENIED);
    known = isRestricted ? WatchFixes.ALL : fixes;
    List<Consumer<WatchFixes>> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(then -> then.accept(known == null ? WatchFixes.NONE : known));
  }
}
