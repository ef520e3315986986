package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.examples.QuickStart;
import dev.rondo.etcd.integration.ProjectVersion;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.Smoke;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

@Smoke
class ShadedClientTest {
  private static final String SHADED =
      "../packaging/client-shaded/target/rondo-client-shaded-" + ProjectVersion.VALUE + ".jar";

  @Test
  void theQuickStartNeedsNoOtherLibraryThanSlf4j() throws Exception {
    assumeTrue(Files.exists(Path.of(SHADED)), "needs the shaded jar (mvn verify)");
    String classPath =
        String.join(
            File.pathSeparator,
            SHADED,
            JavaProgram.locationOf(Logger.class).toString(),
            JavaProgram.locationOf(QuickStart.class).toString());

    try (EtcdCluster cluster = EtcdBackend.any().cluster().start()) {
      ProgramResult result =
          JavaProgram.run(
              List.of("-cp", classPath, QuickStart.class.getName(), cluster.endpoints().get(0)));

      assertThat(result.output()).contains("order 17 is paid", "shipped: true", "workers: 1");
      assertThat(result.code()).isZero();
    }
  }
}
