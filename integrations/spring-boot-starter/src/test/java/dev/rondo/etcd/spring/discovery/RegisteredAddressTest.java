package dev.rondo.etcd.spring.discovery;

import static dev.rondo.etcd.testing.program.OutsideProgram.IP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registers applications on a machine of their own, which is a network namespace. */
@Slow
class RegisteredAddressTest {
  private static final String WARNING = "registered at the loopback address ";

  private final String namespace = "rondo-" + UUID.randomUUID();

  @TempDir private Path folder;

  @BeforeEach
  void createMachine() {
    MissingPrerequisite.assumeRootOnLinux();
    IP.run("netns", "add", namespace);
    ip("link set lo up");
  }

  @AfterEach
  void deleteMachine() {
    if (Files.exists(Path.of("/run/netns", namespace))) {
      IP.run("netns", "delete", namespace);
    }
  }

  @Test
  void aMachineWithOnlyIpv6RegistersItsIpv6Address() throws Exception {
    addNetwork("service", "fd17::5/64 nodad");

    String output = register("fd17::5", "127.0.0.1");

    assertThat(output)
        .contains("fd17::5 registers services/shop/[fd17:0:0:0:0:0:0:5]:8080")
        .contains("127.0.0.1 registers services/shop/[fd17:0:0:0:0:0:0:5]:8080")
        .doesNotContain(WARNING);
  }

  @Test
  void theAddressTowardsEtcdIsPreferredUnlessAnotherIsConfigured() throws Exception {
    addNetwork("bridge", "192.0.2.5/24");
    addNetwork("service", "198.51.100.5/24");

    String output =
        register(
            "198.51.100.5",
            "192.0.2.5",
            "198.51.100.5 spring.cloud.inetutils.preferred-networks=192.0",
            "198.51.100.5 server.address=127.0.0.2",
            "127.0.0.1 server.address=127.0.0.3");

    assertThat(output)
        .contains("198.51.100.5 registers services/shop/198.51.100.5:8080")
        .contains("192.0.2.5 registers services/shop/192.0.2.5:8080")
        .contains("networks=192.0 registers services/shop/192.0.2.5:8080")
        .contains("127.0.0.2 registers services/shop/127.0.0.2:8080")
        .contains(WARNING + "127.0.0.2:8080")
        .containsOnlyOnce(WARNING);
  }

  private void addNetwork(String device, String address) {
    ip("link add " + device + "0 type veth peer name " + device + "1");
    ip("address add " + address + " dev " + device + "0");
    ip("link set " + device + "0 up");
    ip("link set " + device + "1 up");
  }

  private void ip(String command) {
    IP.run(("-n " + namespace + " " + command).split(" "));
  }

  /** Runs {@link AddressProgram} with Debian's hosts file, which maps the host to 127.0.1.1. */
  private String register(String... applications) throws IOException, InterruptedException {
    String hostName = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    Path hosts =
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n127.0.1.1 " + hostName);
    List<String> arguments = new ArrayList<>(List.of("-Djdk.net.hosts.file=" + hosts));
    arguments.addAll(JavaProgram.arguments(AddressProgram.class, List.of(applications)));
    ProgramResult result =
        JavaProgram.run(
            Duration.ofMinutes(2), List.of(IP.require(), "netns", "exec", namespace), arguments);
    assertThat(result.code()).as(result.output()).isZero();
    return result.output();
  }
}
