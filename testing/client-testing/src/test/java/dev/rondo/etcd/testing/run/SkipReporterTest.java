package dev.rondo.etcd.testing.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.rondo.etcd.testing.MissingPrerequisite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SkipReporterTest {
  private static volatile List<String> servers = List.of("etcd");

  @TempDir private Path reports;

  @Test
  void reportsAParameterizedTestAsSkippedOnlyWhileItHasNoArguments() {
    Path report = reports.resolve("TEST-" + OnEachServer.class.getName() + "-works.xml");

    runOn(List.of());
    assertThat(report).content().contains("<skipped>", "needs a server");

    runOn(List.of("etcd"));
    assertThat(report).doesNotExist();
  }

  private void runOn(List<String> found) {
    servers = found;
    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(OnEachServer.class))
                .build(),
            new SkipReporter(reports));
  }

  static class OnEachServer {
    static List<String> servers() {
      return MissingPrerequisite.ifNone(servers, "a server");
    }

    @ParameterizedTest
    @MethodSource("servers")
    void works(String server) {
      assertThat(server).isEqualTo("etcd");
    }
  }
}
