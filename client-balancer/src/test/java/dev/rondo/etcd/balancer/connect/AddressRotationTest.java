package dev.rondo.etcd.balancer.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AddressRotationTest {
  private final SocketAddress connected = InetSocketAddress.createUnresolved("connected", 2379);
  private final SocketAddress learner = InetSocketAddress.createUnresolved("learner", 2379);
  private final SocketAddress down = InetSocketAddress.createUnresolved("down", 2379);

  @Test
  void aLearnerWithoutAnIdDoesNotKeepOtherAddressesFromBeingTried() {
    AddressRotation rotation = new AddressRotation();
    List<SocketAddress> all = List.of(connected, learner, down);
    rotation.update(all);
    all.forEach(rotation::tried);
    rotation.reached(connected, 1);
    rotation.reached(learner, 0);

    assertThat(Stream.generate(() -> rotation.mostPromising(id -> id == 1)).limit(4))
        .containsExactly(learner, down, learner, down);
  }
}
