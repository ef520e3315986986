package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Determines which of etcd's watch bugs are fixed on the member that serves one stream. It asks the
 * member for its version when the answer is first needed. Accessed only by tasks of the {@link
 * WatchManager}.
 */
final class MemberFixes {
  /**
   * The watch bug fixes that an etcd version has.
   *
   * @param isProgressOrdered whether etcd sends the response to a progress request only after all
   *     changes up to the response's revision. Before 3.4.25 and 3.5.8, the response could overtake
   *     those changes, so a client that trusted it lost them if the stream broke. The periodic
   *     notifications that etcd sends by itself are in order in all versions.
   * @param isProgressAnswered whether etcd answers a progress request even if a watch has had no
   *     event yet, which versions before 3.4.31 and 3.5.13 may not do
   * @param isHistoryComplete whether a watch that starts at a past revision is guaranteed either to
   *     receive all changes or to be told about a compaction; see {@link HistoryCheck}
   */
  record WatchFixes(
      boolean isProgressOrdered, boolean isProgressAnswered, boolean isHistoryComplete) {
    static final WatchFixes NONE = new WatchFixes(false, false, false);
    static final WatchFixes ALL = new WatchFixes(true, true, true);

    private static final Pattern VERSION =
        Pattern.compile("(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6}).*");

    static WatchFixes of(String version) {
      Matcher numbers = VERSION.matcher(version);
      if (!numbers.matches()) {
        return NONE;
      }
      int major = Integer.parseInt(numbers.group(1));
      int minor = Integer.parseInt(numbers.group(2));
      int patch = Integer.parseInt(numbers.group(3));
      if (major != 3) {
        return major > 3 ? ALL : NONE;
      }
      return switch (minor) {
        case 4 -> new WatchFixes(patch >= 25, patch >= 31, patch >= 36);
        case 5 -> new WatchFixes(patch >= 8, patch >= 13, patch >= 18);
        default -> minor > 5 ? ALL : NONE;
      };
    }

    /**
     * Returns whether etcd cancels a compacted watch even if the queue of its stream is full. That
     * fix came with the same releases as {@link #isProgressAnswered}.
     */
    boolean cancelsCompactedWatches() {
      return isProgressAnswered;
    }

    /**
     * Returns the fixes to assume if a load balancer sent the version request to a different member
     * than the stream's.
     */
    WatchFixes ofAnotherMember() {
      return new WatchFixes(isProgressOrdered, isProgressAnswered, false);
    }
  }

  private final WatchManager manager;
  private final RpcStream<?> rpc;
  private final BooleanSupplier usesRequestedIds;
  private final List<Consumer<WatchFixes>> waiting = new ArrayList<>(); // for the version
  private @Nullable WatchFixes known;
  private long memberId; // from the stream's create responses; 0 until the first one

  MemberFixes(WatchManager manager, RpcStream<?> rpc, BooleanSupplier usesRequestedIds) {
    this.manager = manager;
    this.rpc = rpc;
    this.usesRequestedIds = usesRequestedIds;
  }

  void setMemberId(long id) {
    memberId = id;
  }

  /**
   * Returns whether the server may be etcd's gRPC proxy, which is the case until the server has
   * used a watch ID that the client requested. The proxy reports the version of an arbitrary
   * member, so that version cannot be trusted. The proxy never answers a progress request, and
   * before 3.4.19 such a request crashes it.
   */
  boolean mayBeProxy() {
    return !usesRequestedIds.getAsBoolean();
  }

  /**
   * Returns whether the member is known to answer progress requests in order with its events. Until
   * the member has answered this class's version request, the result is based on the version that
   * was last reported on the stream's TCP connection.
   */
  boolean isProgressOrdered() {
    return assumed().isProgressOrdered();
  }

  /** Returns the fixes that the member is known to have so far, without sending a request. */
  WatchFixes assumed() {
    if (mayBeProxy()) {
      return WatchFixes.NONE;
    }
    return known == null ? WatchFixes.of(rpc.reportedVersion()) : known;
  }

  /**
   * Passes the member's fixes to {@code then}, either immediately or in a later task. If the
   * version cannot be determined, {@code then} gets {@link WatchFixes#NONE}.
   */
  void request(Consumer<WatchFixes> then) {
    Optional<MemberKey> member = rpc.member();
    if (mayBeProxy() || member.isEmpty()) {
      then.accept(WatchFixes.NONE);
      return;
    }
    if (known != null) {
      then.accept(known);
      return;
    }
    Calls pinned;
    try {
      pinned = manager.calls().with(CallSettings.DEFAULT).background().at(member.get());
    } catch (IllegalArgumentException e) {
      then.accept(WatchFixes.NONE); // the endpoint was removed, so the stream will end as well
      return;
    }
    waiting.add(then);
    if (waiting.size() == 1) {
      long expected = memberId;
      StatusRequest request = StatusRequest.getDefaultInstance();
      var call = pinned.call(Rpcs.Maintenance.STATUS, request, status -> fixes(status, expected));
      manager.whenDone(call, this::received);
    }
  }

  private static WatchFixes fixes(StatusResponse status, long memberId) {
    WatchFixes fixes = WatchFixes.of(status.getVersion());
    return status.getHeader().getMemberId() == memberId ? fixes : fixes.ofAnotherMember();
  }

  private void received(@Nullable WatchFixes fixes, @Nullable Throwable failure) {
    // etcd versions that allow Status only for administrators have all the fixes.
    boolean isRestricted = hasCode(failure, Code.PERMISSION_DENIED);
    known = isRestricted ? WatchFixes.ALL : fixes;
    List<Consumer<WatchFixes>> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(then -> then.accept(known == null ? WatchFixes.NONE : known));
  }
}
