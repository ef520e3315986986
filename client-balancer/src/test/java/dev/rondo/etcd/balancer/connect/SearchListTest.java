package dev.rondo.etcd.balancer.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link SearchListProgram} with a network and an {@code /etc/resolv.conf} of its own. */
@Slow
class SearchListTest {
  private static final String SET_UP =
      "\"$0\" link set lo up && \"$1\" --bind \"$2\" /etc/resolv.conf && shift 2 && exec \"$@\"";

  @ParameterizedTest
  @CsvSource({
    "etcd.corp.test, etcd.corp.test, office.test, 1",
    "etcd.db.svc, etcd.db.svc.cluster.test, shop.svc.cluster.test svc.cluster.test cluster.test, 5"
  })
  void keepsTheLastKnownAddressAfterServfailButNotAfterNxdomain(
      String host, String fullName, String searchList, int ndots, @TempDir Path folder)
      throws IOException, InterruptedException {
    MissingPrerequisite.assumeRootOnLinux();
    Path config =
        Files.writeString(
            folder.resolve("resolv.conf"),
            "nameserver 127.0.0.1\nsearch " + searchList + "\noptions ndots:" + ndots + "\n");
    String ip = OutsideProgram.IP.require();
    String mount = OutsideProgram.MOUNT.require();
    String unshare = OutsideProgram.UNSHARE.require();

    ProgramResult result =
        JavaProgram.run(
            Duration.ofMinutes(2),
            List.of(unshare, "--net", "--mount", "sh", "-c", SET_UP, ip, mount, config.toString()),
            JavaProgram.arguments(SearchListProgram.class, List.of(host, fullName)));

    assertThat(result.code()).as(result.output()).isZero();
  }
}
