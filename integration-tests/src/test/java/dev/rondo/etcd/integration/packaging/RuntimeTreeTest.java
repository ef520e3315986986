package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which libraries an application gets with {@code rondo-client}. */
@CiOnly
class RuntimeTreeTest {
  private static final Pattern NETTY =
      Pattern.compile("netty-(?!tcnative).*-(\\d+\\.\\d+\\.\\d+\\.Final)(-.*)?\\.jar");

  /** Returns the runtime jars of the example, without the example itself and its logger. */
  private static List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.list(QuickStartJvm.modules())) {
      return files
          .filter(file -> file.toString().endsWith(".jar"))
          .filter(
              file ->
                  !file.getFileName()
                      .toString()
                      .matches("(rondo-example-quick-start|slf4j-simple)-.*"))
          .sorted()
          .toList();
    }
  }

  @Test
  void thereIsOneVersionOfNetty() throws IOException {
    List<String> versions =
        jars().stream()
            .map(jar -> NETTY.matcher(jar.getFileName().toString()))
            .filter(Matcher::matches)
            .map(netty -> netty.group(1))
            .distinct()
            .toList();

    assertThat(versions).hasSize(1);
  }
}
