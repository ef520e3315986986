package dev.rondo.etcd.balancer.internal;

/**
 * A way to one member, from {@link Calls#reach}.
 *
 * @param calls calls that go only to the member. They have the settings of the {@code Calls} that
 *     has found the route, and complete on background threads.
 * @param release closes the connection that was opened for this route, if any. Does not block, and
 *     must run only once.
 */
public record MemberRoute(Calls calls, Runnable release) implements AutoCloseable {
  /** Which route to take if both an endpoint and the advertised URL lead to the member. */
  public enum Preference {
    /** The route that works first. */
    FIRST,
    /**
     * The advertised URL. Any other endpoint may be an L7 load balancer that the client has not
     * recognized yet, and that passes the next request to another member.
     */
    ADVERTISED
  }

  @Override
  public void close() {
    release.run();
  }
}
