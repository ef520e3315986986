package dev.rondo.etcd.balancer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalHostTest {
  @ParameterizedTest
  @ValueSource(strings = {"LOCALHOST", "127.8.9.1", "[::1]", "[::ffff:127.0.0.1]", "0.0.0.0"})
  void localhostAndTheAddressesOfThisMachineAreLocal(String host) {
    assertThat(LocalHost.isLocal(Endpoint.parse("http://" + host))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost.test", "127.0.0.1.test", "192.0.2.1", "[2001:db8::1]"})
  void otherHostsAreNotLocal(String host) {
    assertThat(LocalHost.isLocal(Endpoint.parse("http://" + host))).isFalse();
  }
}
