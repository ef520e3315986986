package dev.rondo.etcd.simulation.member;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Issues and checks the tokens of one member. */
final class MemberTokens {
  private static final String JWT = "jwt.until.";

  private final EventLoop loop;
  private final @Nullable LoginSetup setup; // null if authentication is disabled
  private final Map<String, Long> expiries = new HashMap<>(); // of tokens of the default kind
  private final ClusterOrigin origin;
  private final NavigableMap<Integer, List<Runnable>> waiting = new TreeMap<>(); // for an entry
  private int applied;

  MemberTokens(EventLoop loop, ClusterSetup cluster, ClusterOrigin origin) {
    this.origin = origin;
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
    String token = "simple" + origin.restores() + "." + (origin.indexOffset() + index - 1);
    expiries.put(token, expiry);
    return token;
  }

  /**
   * Runs {@code serve} once the member can judge the token. One of the default kind ends with the
   * index before its login, and etcd waits for that entry, even if it never comes.
   */
  void await(CallHeaders call, Runnable serve) {
    String token = call.token();
    int entry =
        token.startsWith("simple")
            ? Integer.parseInt(token.substring(token.indexOf('.') + 1)) - origin.indexOffset()
            : 0;
    if (entry <= applied) {
      serve.run();
    } else {
      waiting.computeIfAbsent(entry, any -> new ArrayList<>()).add(serve);
    }
  }

  /** As {@link #await}, for a request that older versions of etcd serve for anybody. */
  void awaitIfStrict(CallHeaders call, Runnable serve) {
    if (setup != null && setup.isStrict()) {
      await(call, serve);
    } else {
      serve.run();
    }
  }

  /** Handles that the member has applied so many entries. */
  void applied(int entries) {
    applied = entries;
    while (!waiting.isEmpty() && waiting.firstKey() <= entries) {
      waiting.pollFirstEntry().getValue().forEach(Runnable::run);
    }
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
    waiting.clear();
  }
}
