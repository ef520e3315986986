package dev.rondo.etcd.simulation.member;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Issues and checks the tokens of one member. */
final class MemberTokens {
  private static final String JWT = "jwt.until.";

  private final EventLoop loop;
  private final @Nullable LoginSetup setup; // null if authentication is disabled
  private final Map<String, Long> expiries = new HashMap<>(); // of tokens of the default kind

  MemberTokens(EventLoop loop, ClusterSetup cluster) {
    this.loop = loop;
    this.setup = cluster.logins().orElse(null);
  }

  /** Returns the token for the login at this index of the log. */
  String issue(int index) {
    if (setup == null) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    long expiry = loop.now() + setup.tokenTtl().toNanos();
    if (setup.isJwt()) {
      return JWT + expiry;
    }
    String token = "simple." + index;
    expiries.put(token, expiry);
    return token;
  }

  /** Throws etcd's refusal unless the call has a valid token, or needs none. */
  void check(CallHeaders call) {
    if (setup == null) {
      return;
    }
    String token = call.token();
    if (token.isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    long expiry =
        token.startsWith(JWT)
            ? Long.parseLong(token.substring(JWT.length()))
            : expiries.getOrDefault(token, 0L);
    if (expiry <= loop.now()) {
      throw EtcdError.INVALID_AUTH_TOKEN.exception();
    }
    expiries.replace(token, loop.now() + setup.tokenTtl().toNanos());
  }

  /** As {@link #check}, for a request that older versions of etcd serve for anybody. */
  void checkIfStrict(CallHeaders call) {
    if (setup != null && setup.isStrict()) {
      check(call);
    }
  }

  /** Forgets what a member keeps only in memory. */
  void forget() {
    expiries.clear();
  }
}
