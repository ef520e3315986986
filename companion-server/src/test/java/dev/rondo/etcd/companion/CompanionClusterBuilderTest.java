package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.SystemTexts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Slow
class CompanionClusterBuilderTest {
  private final CompanionClusterBuilder builder = CompanionCluster.builder();

  @Test
  void rejectsOutOfRangeSettings() {
    assertThatThrownBy(() -> builder.members(0)).hasMessage("members must be 1 to 9, but was 0");
    assertThatThrownBy(() -> builder.members(10)).hasMessage("members must be 1 to 9, but was 10");
    assertThatThrownBy(() -> builder.quota(0)).hasMessage("quota must be positive, but was 0");
    assertThatThrownBy(() -> builder.snapshotEntries(0))
        .hasMessage("snapshotEntries must be at least 1, but was 0");
    assertThatThrownBy(() -> builder.watchProgressInterval(Duration.ZERO))
        .hasMessage("watchProgressInterval must be positive, but was 0 s");
    assertThatThrownBy(() -> builder.member(0, member -> member.listen("127.0.0.1", 65_536)))
        .hasMessage("port must be 0 to 65535, but was 65536");
    assertThatThrownBy(() -> new Timings(Duration.ofMillis(100), Duration.ofMillis(60)))
        .hasMessage("heartbeat must be at most half of electionTimeout (100 ms), but was 60 ms");
  }

  @Test
  void rejectsInconsistentSettingsAndAMissingCaFile() {
    assertThatThrownBy(() -> builder.member(1, member -> member.name("other")).start())
        .hasMessage(
            "there is no member 1: members are numbered from 0, and the highest number is 0");
    assertThatThrownBy(() -> CompanionCluster.builder().tls(CompanionTls.builder().build()).start())
        .hasMessage(
            "member m0 has no certificate; call identity() on the member's options, or on"
                + " CompanionTls.Builder to set one certificate for all members");
    assertThatThrownBy(() -> CompanionTls.builder().clientCa(Path.of("no-such-file")))
        .hasMessage("cannot read no-such-file; check that the file exists and is readable");
    assertThatThrownBy(
            () ->
                CompanionCluster.builder()
                    .members(2)
                    .member(0, member -> member.peerUrl("http://same:1"))
                    .member(1, member -> member.peerUrl("http://same:1"))
                    .start())
        .hasMessage(
            "two members have the same peer URL; give each member its own name and peer URL");
  }

  @Test
  void reportsThePortThatIsInUse() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();

      assertThatThrownBy(
              () -> builder.member(0, member -> member.listen("127.0.0.1", port)).start())
          .hasMessage(
              "cannot listen on 127.0.0.1:"
                  + port
                  + ": "
                  + SystemTexts.ADDRESS_IN_USE
                  + "; free the port, or choose another address or port (0 means any free "
                  + "port)");
    }
  }

  @Test
  void appliesTheConfiguredMemberNameAndPeerUrl() {
    try (var cluster =
        builder
            .timings(Timings.FAST)
            .member(0, member -> member.name("alpha").peerUrl("http://alpha.invalid:1"))
            .start()) {
      assertThat(cluster.member(0).name()).isEqualTo("alpha");
      assertThat(cluster.member(0).peerUrl()).isEqualTo("http://alpha.invalid:1");
      assertThat(cluster.member(0).isLeader()).isTrue();
    }
  }

  @Test
  void aUrlHasAnIpv6AddressInBrackets() {
    try (var cluster = builder.member(0, member -> member.listen("::1", 0)).start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThat(cluster.endpoints().get(0)).startsWith("http://[::1]:");
      client.put("key", "value");
    }
  }
}
