package dev.rondo.etcd.integration.classpath;

import static dev.rondo.etcd.integration.classpath.SpringBootProject.PAGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the application of the page about Spring Boot on a version that is too old. */
@FullRun.BeforeRelease
class SpringBoot3Test {
  private static final String BOOT = "3.5.16";
  private static final String PASSWORD = "open-sesame";
  private static final String PROPERTIES =
      """
      rondo.etcd.endpoints=localhost:2379
      rondo.etcd.username=shop
      rondo.etcd.password=%s
      logging.level.root=debug
      """
          .formatted(PASSWORD);

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"", "spring.config.import=etcd:"})
  void isRefusedBeforeAnythingConnectsOrLogs(String imports) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        TcpProxy proxy = proxyTo(URI.create(cluster.endpoints().get(0)))) {
      String classPath =
          new SpringBootProject(folder, BOOT, "")
              .configure(PROPERTIES + imports, proxy.authority())
              .compile(PAGE, "Shop")
              .classPath();

      ProgramResult result = JavaProgram.run(List.of("-cp", classPath, "shop.Shop"));

      assertThat(result.output())
          .doesNotContain(PASSWORD, HexFormat.of().formatHex(PASSWORD.getBytes(UTF_8)))
          .doesNotContain("DEBUG", "INFO", "NoClassDefFoundError", "\tat ")
          .containsOnlyOnce(
              "rondo-spring-boot-starter needs Spring Boot 4 or later, but this application has "
                  + BOOT);
      assertThat(result.code()).isEqualTo(1);
      assertThat(proxy.accepted()).isZero();
    }
  }

  private static TcpProxy proxyTo(URI member) {
    return TcpProxy.to(member.getHost(), member.getPort());
  }
}
