package dev.rondo.etcd.companion;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.wire.CampaignRequest;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthUserAddRequest;
import dev.rondo.etcd.wire.AuthUserChangePasswordRequest;
import dev.rondo.etcd.wire.AuthUserDeleteRequest;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.DefragmentRequest;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the users of the builder, the life of tokens, and what is stored of both. */
@Timeout(120)
@Slow
class LoginsTest {
  private static final String ROOT_PASSWORD = "password-of-root";
  private static final String APP_PASSWORD = "password-of-app";
  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
  private static final String INVALID_TOKEN = "UNAUTHENTICATED: etcdserver: invalid auth token";
  private static final String WRONG_PASSWORD =
      "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";

  @TempDir private Path directory;

  private static CompanionClusterBuilder withUsers() {
    return CompanionCluster.builder().user("root", ROOT_PASSWORD).user("app", APP_PASSWORD, "app/");
  }

  @Test
  void usersFromTheBuilderCanAccessOnlyTheirPrefixes() {
    try (var cluster =
            CompanionCluster.builder()
                .members(3)
                .user("app", "1", "a/", "b/")
                .user("all", "2", "")
                .user("none", "3")
                .start();
        var client = CompanionClient.of(cluster.member(2))) {
      assertThatThrownBy(() -> client.put("a/key", ""))
          .hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
      var app = client.as("app", "1");
      app.put("a/key", "a");
      app.put("b/key", "b");
      client.as("all", "2").put("c/key", "c");

      assertThatThrownBy(() -> app.get("c/key")).hasMessage(DENIED);
      assertThatThrownBy(() -> client.as("none", "3").get("a/key")).hasMessage(DENIED);
      assertThatThrownBy(() -> client.as("root", "")).hasMessage(WRONG_PASSWORD);
    }
  }

  @Test
  void rejectsInvalidUsersWithoutRevealingTheirPasswords() {
    assertThatThrownBy(() -> withUsers().user("", "secret"))
        .hasMessage("a user name must not be empty");
    assertThatThrownBy(() -> withUsers().user("app", "secret"))
        .hasMessage("the user app has already been added");
    assertThatThrownBy(() -> CompanionCluster.builder().user("root", "secret", "a/"))
        .hasMessage("prefixes cannot be given for the user root, who may access all keys");
  }

  @Test
  void aNewTokenIsValidOnALaggingMember() {
    try (var cluster = withUsers().members(3).start()) {
      var leader = cluster.leader();
      var follower =
          cluster.members().stream().filter(member -> member != leader).findFirst().orElseThrow();
      cluster.link(leader, follower).delay(Duration.ofMillis(100));
      try (var near = CompanionClient.of(leader);
          var far = CompanionClient.of(follower)) {
        for (int i = 0; i < 3; i++) {
          far.withToken(near.logIn("app", APP_PASSWORD)).put("app/key", "value");
        }

        assertThat(near.as("app", APP_PASSWORD).get("app/key")).isEqualTo("value");
      }
    }
  }

  @Test
  void forgottenTokensAreRefusedByEveryMemberUntilTheNextLogin() {
    try (var cluster = withUsers().members(3).start();
        var first = CompanionClient.of(cluster.leader())) {
      var down =
          cluster.members().stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();
      down.kill();
      var token = first.logIn("app", APP_PASSWORD);

      cluster.forgetTokens();
      down.restart();

      for (var member : cluster.members()) {
        try (var client = CompanionClient.of(member)) {
          assertThatThrownBy(() -> client.withToken(token).put("app/key", ""))
              .hasMessage(INVALID_TOKEN);
          client.as("app", APP_PASSWORD).put("app/key", "");
        }
      }
    }
  }

  @Test
  void aTokenExpires() {
    try (var cluster = withUsers().tokenTtl(Duration.ofNanos(1)).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThatThrownBy(() -> client.as("app", APP_PASSWORD).put("app/key", ""))
          .hasMessage(INVALID_TOKEN);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", ".", "a.b", "a.-1", "a.99999999999999999999", "a.9999999", "Bearer a.1"})
  void rejectsMalformedAndUnknownTokens(String token) {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThatThrownBy(() -> client.withToken(token).get("app/key")).hasMessage(INVALID_TOKEN);
    }
  }

  @Test
  @FullRun.Scenarios
  void aBurstOfWrongPasswordsLocksNobodyOut() throws InterruptedException {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      var wrong =
          AuthenticateRequest.newBuilder().setName("app").setPassword(APP_PASSWORD + "\0").build();
      var attempts =
          Stream.generate(() -> AuthGrpc.newFutureStub(client.channel()).authenticate(wrong))
              .limit(50)
              .toList();

      client.within(Duration.ofMinutes(1)).as("app", APP_PASSWORD).put("app/key", "");

      for (var attempt : attempts) {
        assertThatThrownBy(attempt::get).cause().hasMessage(WRONG_PASSWORD);
      }
    }
  }

  @Test
  void aDeletedUserLosesTheTokenAndRootCannotBeDeleted() {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      var app = client.as("app", APP_PASSWORD);
      var root = client.as("root", ROOT_PASSWORD);

      root.auth().userDelete(AuthUserDeleteRequest.newBuilder().setName("app").build());

      assertThatThrownBy(() -> app.put("app/key", "")).hasMessage(INVALID_TOKEN);
      assertThatThrownBy(
              () ->
                  root.auth()
                      .userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build()))
          .hasMessage("INVALID_ARGUMENT: etcdserver: invalid auth management");
      root.put("key", "");
    }
  }

  @Test
  void aLeaseExpiresAlthoughNobodyIsLoggedIn() {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      var app = client.as("app", APP_PASSWORD);
      long lease =
          app.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3).build()).getID();
      app.kv().put(CompanionClient.put("app/key").toBuilder().setLease(lease).build());

      await().until(() -> app.kv().range(CompanionClient.range("app/key")).getCount() == 0);
    }
  }

  @Test
  void cancellingACampaignDoesNotDeleteTheKeyOfItsRetry() throws Exception {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      var app = client.as("app", APP_PASSWORD);
      var elections = ElectionGrpc.newFutureStub(client.channel()).withInterceptors(app.login());
      var campaign = CampaignRequest.newBuilder().setName(ByteString.copyFromUtf8("app"));
      app.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build());
      app.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(2).setTTL(600).build());
      elections.campaign(campaign.setLease(1).build()).get();
      var first = elections.campaign(campaign.setLease(2).build());
      await().until(() -> app.kv().range(CompanionClient.range("app/2")).getCount() == 1);
      var retry = elections.campaign(campaign.setValue(ByteString.copyFromUtf8("again")).build());
      await().until(() -> app.get("app/2").equals("again"));

      first.cancel(true);
      app.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(1).build());

      assertThat(retry.get().getLeader().getLease()).isEqualTo(2);
      assertThat(app.kv().range(CompanionClient.range("app/2")).getCount()).isOne();
    }
  }

  @Test
  void rejectsPreHashedPasswords() {
    try (var cluster = CompanionCluster.builder().start();
        var client = CompanionClient.of(cluster.member(0))) {
      var add = AuthUserAddRequest.newBuilder().setName("app").setHashedPassword("aGFzaA==");
      var change =
          AuthUserChangePasswordRequest.newBuilder().setName("app").setHashedPassword("aGFzaA==");
      var refusal =
          "UNIMPLEMENTED: the companion does not accept bcrypt hashes; send the password itself";

      assertThatThrownBy(() -> client.auth().userAdd(add.build())).hasMessage(refusal);
      assertThatThrownBy(() -> client.auth().userChangePassword(change.build()))
          .hasMessage(refusal);
    }
  }

  @Test
  void aMemberThatJoinsGetsTheUsers() {
    try (var cluster = withUsers().start();
        var client = CompanionClient.of(cluster.member(0))) {
      client
          .as("root", ROOT_PASSWORD)
          .maintenance()
          .defragment(DefragmentRequest.getDefaultInstance());

      try (var joined = CompanionClient.of(cluster.addMember())) {
        assertThatThrownBy(() -> joined.as("app", APP_PASSWORD).put("key", "")).hasMessage(DENIED);
      }
    }
  }

  @Test
  void aDataDirectoryKeepsItsUsersButNoPasswordAndNoToken() throws IOException {
    String token;
    try (var cluster = withUsers().dataDir(directory).start();
        var client = CompanionClient.of(cluster.member(0))) {
      var root = client.as("root", ROOT_PASSWORD);
      root.maintenance().defragment(DefragmentRequest.getDefaultInstance()); // writes a snapshot
      root.auth()
          .userChangePassword(
              AuthUserChangePasswordRequest.newBuilder()
                  .setName("app")
                  .setPassword("password-new")
                  .build());
      token = client.logIn("app", "password-new");
    }

    try (var files = Files.list(directory)) {
      for (var file : files.toList()) {
        assertThat(Files.readString(file, ISO_8859_1))
            .doesNotContain("password-", token.substring(0, token.indexOf('.')));
      }
    }
    try (var cluster = withUsers().dataDir(directory).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThatThrownBy(() -> client.withToken(token).put("app/key", ""))
          .hasMessage(INVALID_TOKEN);
      assertThatThrownBy(() -> client.as("app", APP_PASSWORD)).hasMessage(WRONG_PASSWORD);
      client.as("app", "password-new").put("app/key", "");
    }
  }
}
