package dev.rondo.etcd.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class PortsTest {
  @Test
  void aPortCanBeUsedAtOnceWhileAnotherThreadStartsProcesses() throws IOException {
    var starting =
        CompletableFuture.runAsync(() -> IntStream.range(0, 100).forEach(i -> Command.run("true")));

    do {
      int port = Ports.take();
      try (var server = new ServerSocket(port)) {
        assertThat(server.getLocalPort()).isEqualTo(port);
      } finally {
        Ports.release(port);
      }
    } while (!starting.isDone());

    starting.join();
  }

  @Test
  void skipsAPortThatIsInUse() throws IOException {
    int used = Ports.take();
    try (var other = new ServerSocket(used, 1, InetAddress.getLoopbackAddress())) {
      Ports.release(used);

      for (int i = 0; i < 200; i++) { // twice around the block of this JVM
        int port = Ports.take();
        Ports.release(port);
        assertThat(port).isNotEqualTo(other.getLocalPort());
      }
    }
  }
}
