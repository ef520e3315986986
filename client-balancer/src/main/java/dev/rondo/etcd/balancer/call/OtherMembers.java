package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Goes through the connected members that can check a response, one at a time. Not thread-safe,
 * because the caller asks the next member only after the previous one has answered.
 */
final class OtherMembers {
  /**
   * How many requests go to an L7 load balancer, which chooses the member itself. If it chooses at
   * random among three members, it misses a given member less than once in a hundred times.
   */
  static final int REQUESTS_BEHIND_L7 = 12;

  private final CallContext context;
  private final long responder;
  private final Map<MemberKey, Integer> requests = new HashMap<>();

  /**
   * Creates a list that leaves out one member.
   *
   * @param responder the ID of the member whose response is being checked
   */
  OtherMembers(CallContext context, long responder) {
    this.context = context;
    this.responder = responder;
  }

  /**
   * Returns a copy of {@code calls} that goes to the next member, or empty if none is left. Behind
   * an L7 load balancer, any member may answer, so the caller must look at the response header.
   *
   * @param isWanted tests the member ID
   */
  Optional<Calls> next(Calls calls, LongPredicate isWanted) {
    for (MemberKey member : context.channel().members()) {
      long id = member.memberId();
      boolean isAnyMember = id == 0;
      if ((isAnyMember || (id != responder && isWanted.test(id)))
          && requests.merge(member, 1, Integer::sum) <= (isAnyMember ? REQUESTS_BEHIND_L7 : 1)) {
        Optional<Calls> pinned = pin(calls, member);
        if (pinned.isPresent()) {
          return pinned;
        }
      }
    }
    return Optional.empty();
  }

  /** Returns {@code calls} for one member, or empty if its endpoint has just left the list. */
  static Optional<Calls> pin(Calls calls, MemberKey member) {
    try {
      return Optional.of(calls.at(member));
    } catch (IllegalArgumentException removed) {
      return Optional.empty();
    }
  }
}
