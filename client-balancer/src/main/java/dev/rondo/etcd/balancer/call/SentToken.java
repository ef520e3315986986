package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The authentication token that was sent with one attempt or stream. If a member rejects the token,
 * this class decides whether to keep the token for another attempt or to discard it.
 */
final class SentToken {
  private final GrpcCalls calls;
  private final Token token;

  /**
   * Matches the members that the picker can only have chosen as a last resort, because they have
   * been avoided for the whole attempt. If the avoidance has ended since the attempt began, the
   * picker may have chosen the member in the normal way.
   */
  private final Predicate<MemberKey> lastResorts;

  SentToken(GrpcCalls calls, Token token) {
    this.calls = calls;
    this.token = token;
    this.lastResorts = token.stillAvoided();
  }

  /**
   * Handles a rejection of the token. The token is kept if it is so new that the member may not
   * know it yet, or if another member may still accept it. Otherwise it is discarded.
   *
   * @param backsOff whether the caller waits before it tries the same endpoint again
   * @return whether the token is kept
   */
  boolean refused(@Nullable MemberKey member, Code code, boolean backsOff) {
    TokenSource tokens = Objects.requireNonNull(calls.tokens());
    if (member != null && code == Code.INVALID_AUTH_TOKEN) {
      boolean mayBeValidElsewhere = token.rejectedBy(member);
      if (backsOff && token.isYoung()) {
        return true;
      }
      if (token.mayBeForgottenBy(member) && hasOtherMember()) {
        tokens.replace(token);
        return true;
      }
      if (mayBeValidElsewhere && hasOtherMember() && !lastResorts.test(member)) {
        return true;
      }
    }
    tokens.refused(token);
    return false;
  }

  private boolean hasOtherMember() {
    return calls.pinned() == null
        && calls.context().channel().hasUsableMemberOtherThan(token.avoided());
  }
}
