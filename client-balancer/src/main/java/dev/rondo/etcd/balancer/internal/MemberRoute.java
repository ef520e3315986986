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
  @Override
  public void close() {
    release.run();
  }
}
