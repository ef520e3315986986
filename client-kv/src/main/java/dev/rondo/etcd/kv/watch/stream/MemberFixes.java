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
 * Knows which bugs the member of one stream has. It asks for the version when that is first needed.
 * Accessed only by tasks of the {@link WatchManager}.
 */
final class MemberFixes {
  /**
   * Which bugs of watches are fixed in a version of etcd.
   *
   * @param isProgressOrdered whether the response to a progress request comes after all changes up
   *     to its revision. Before 3.4.25 and 3.5.8 it could overtake them, and a client that relied
   *     on it lost them when the stream broke. Notifications that the server sends on its own were
   *     always in order.
   * @param isHistoryComplete whether a watch from a past revision either gets all changes or is
   *     told of a compaction; see {@link HistoryCheck}
   */
  record WatchFixes(boolean isProgressOrdered, boolean isHistoryComplete) {
    static final WatchFixes NONE = new WatchFixes(false, false);
    static final WatchFixes ALL = new WatchFixes(true, true);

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
        case 4 -> new WatchFixes(patch >= 25, patch >= 36);
        case 5 -> new WatchFixes(patch >= 8, patch >= 18);
        default -> minor > 5 ? ALL : NONE;
      };
    }

    /** Returns what counts if a load balancer had another member report the version. */
    WatchFixes ofAnotherMember() {
      return new WatchFixes(isProgressOrdered, false);
    }
  }

  private final WatchManager manager;
  private final RpcStream<?> rpc;
  private final BooleanSupplier usesRequestedIds;
  private final List<Consumer<WatchFixes>> waiting = new ArrayList<>(); // for the response
  private @Nullable WatchFixes known;
  private long memberId; // from the responses of the stream; valid once a watch was created

  MemberFixes(WatchManager manager, RpcStream<?> rpc, BooleanSupplier usesRequestedIds) {
    this.manager = manager;
    this.rpc = rpc;
    this.usesRequestedIds = usesRequestedIds;
  }

  void setMemberId(long id) {
    memberId = id;
  }

  /**
   * A server that chooses the ids may be etcd's gRPC proxy, which passes on the version of any
   * member. It never responds to a progress request, and before 3.4.19 crashes.
   */
  boolean mayBeProxy() {
    return !usesRequestedIds.getAsBoolean();
  }

  /**
   * Returns whether the member is known to respond to progress requests in order. Until it was
   * asked, the version that its connection has reported counts.
   */
  boolean isProgressOrdered() {
    return !mayBeProxy()
        && (known == null ? WatchFixes.of(rpc.reportedVersion()) : known).isProgressOrdered();
  }

  /**
   * Passes the fixes to {@code then}, now or in a later task; none if the member does not respond.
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
    // Versions that restrict this call to administrators are new enough.
    boolean isRestricted = hasCode(failure, Code.PERMISSION_DENIED);
    known = isRestricted ? WatchFixes.ALL : fixes;
    List<Consumer<WatchFixes>> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(then -> then.accept(known == null ? WatchFixes.NONE : known));
  }
}
