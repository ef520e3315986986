package dev.rondo.etcd.balancer.credentials;

import static dev.rondo.etcd.balancer.internal.Rpcs.Auth.LOGIN;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.GuardedServers;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests when a login fails over from a member that does not respond to it. */
@Timeout(60)
@Slow
class SlowLoginTest {
  @AutoClose private final GuardedServers servers = new GuardedServers(2);

  @AutoClose private Connection connection;

  /**
   * Starts a read, and returns once a member has received the read's login. That login is left
   * unanswered, but later logins succeed.
   */
  private CompletableFuture<?> read(List<String> endpoints) {
    connection =
        Connection.builder()
            .endpoints(endpoints)
            .user(GuardedServers.USER, GuardedServers.PASSWORD)
            .calls(call -> call.timeout(PATIENCE))
            .build();
    servers.all().forEach(server -> server.on(LOGIN.method(), (request, call) -> {}));
    var read =
        Calls.over(connection)
            .call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), response -> response);
    await().until(() -> servers.logins() == 1);
    servers.all().forEach(server -> server.on(LOGIN.method(), servers::logIn));
    return read;
  }

  private ScriptedServer hashing() {
    return servers.get(servers.get(0).calls(LOGIN.method()).isEmpty() ? 1 : 0);
  }

  @Test
  void aLoginAtASlowMemberIsNotCancelledOrRetriedForSeveralSeconds() {
    var read = read(servers.urls());
    ScriptedServer busy = hashing();
    var login = busy.calls(LOGIN.method()).get(0);

    busy.proxy().delay(Duration.ofMillis(600));
    await().during(Duration.ofSeconds(6)).until(() -> !login.isCancelled());
    servers.logIn(login.requests().get(0), login);

    assertThat(read).succeedsWithin(PATIENCE);
    assertThat(servers.logins()).isOne();
  }

  @Test
  void aPendingLoginIsNotRetriedIfThereIsOnlyOneEndpoint() {
    ScriptedServer only = servers.get(0);
    var read = read(List.of(only.endpoint()));
    long connections = only.proxy().accepted();

    only.proxy().forget();
    await().until(() -> only.proxy().accepted() > connections);

    await().during(Duration.ofSeconds(4)).until(() -> servers.logins() == 1);
    only.proxy().cut();
    assertThat(read).succeedsWithin(PATIENCE);
  }

  @Test
  void aLoginFailsOverFromAnUnresponsiveMember() {
    var read = read(servers.urls());

    hashing().proxy().blackhole();

    assertThat(read).succeedsWithin(PATIENCE);
    assertThat(servers.logins()).isEqualTo(2);
  }
}
