package dev.rondo.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlRulesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://10.0.0.1:2380",
        "https://etcd-1.example:65535",
        "http://etcd_1:1",
        "https://[2001:db8::1]:2380"
      })
  void acceptsHttpAndHttpsUrlsWithHostAndPort(String url) {
    assertThat(PeerUrlRules.checked(URI.create(url))).containsExactly(url);
  }

  @Test
  void requiresAtLeastOnePeerUrl() {
    assertThatIllegalArgumentException()
        .isThrownBy(PeerUrlRules::checked)
        .withMessage("at least one peer URL is required");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.1",
        "unix:///run/etcd.sock",
        "ftp://10.0.0.1:2380",
        "http://10.0.0.1",
        "http://10.0.0.1:",
        "http://10.0.0.1:0",
        "http://10.0.0.1:65536",
        "http://:2380",
        "http:///2380",
        "http://2001:db8::1:2380"
      })
  void rejectsAMalformedUrlAndReportsTheExpectedForm(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrlRules.checked(new URI(url)))
        .withMessage("a peer URL must have the form http(s)://host:port, but was \"" + url + '"');
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/peers", "?a=b", "#a"})
  void rejectsAPathQueryOrFragment(String rest) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrlRules.checked(URI.create("http://10.0.0.1:2380" + rest)))
        .withMessage(
            "a peer URL must not have a path, query or fragment, but was \"http://10.0.0.1:2380"
                + rest
                + '"');
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://me:secret@10.0.0.1:2380",
        "http://secret@10.0.0.1:2380",
        "http://me:top/secret@10.0.0.1:2380"
      })
  void rejectsUserInfoWithoutRevealingIt(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrlRules.checked(URI.create(url)))
        .withMessage(
            "a peer URL must not contain a user name or password,"
                + " but was \"http://***@10.0.0.1:2380\"");
  }

  @ParameterizedTest
  @CsvSource({
    "http://[fe80::1%25eth0]:1, http://[fe80::1%25eth0]:1",
    "http://[fe80::1%eth0]:1, http://[fe80::1%25eth0]:1",
    "http://[fe80::1%25]:1, http://[fe80::1%2525]:1",
    "http://%5Bfe80::1%25br-0%5D:1, http://[fe80::1%25br-0]:1"
  })
  void encodesIpv6ZonesAsEtcdDoesAndMatchesThemInTheMemberList(URI given, String sent) {
    assertThat(PeerUrlRules.checked(given)).containsExactly(sent);
    assertThat(PeerUrlRules.asListed(given)).isEqualTo(PeerUrlRules.parse(sent));
  }
}
