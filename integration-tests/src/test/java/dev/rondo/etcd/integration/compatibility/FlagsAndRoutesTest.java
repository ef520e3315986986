package dev.rondo.etcd.integration.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the companion still has all flags and routes that a released version has. */
@Timeout(120)
class FlagsAndRoutesTest {
  private static final String TOKEN = "token";

  /** Outside of the time limit, because it waits until they are built. */
  private static final List<ReleasedVersion> VERSIONS = ReleasedVersion.all();

  private final List<CompanionBuild> released = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  @BeforeEach
  void load() throws IOException {
    for (ReleasedVersion version : VERSIONS) {
      if (CompanionBuild.isPartOf(version.root())) {
        released.add(new CompanionBuild(version.root()));
      }
    }
    assertThat(released).isNotEmpty();
  }

  @AfterEach
  void close() throws IOException {
    for (CompanionBuild build : released) {
      build.close();
    }
  }

  @Test
  void theCompanionStillHasAllReleasedFlags() throws Exception {
    try (CompanionBuild today = new CompanionBuild(Path.of(".."))) {
      Set<String> flags = today.flags();

      for (CompanionBuild build : released) {
        assertThat(build.flags())
            .contains("--members has an effect", "--max-wals", "drill --faults=leader-killed")
            .filteredOn(flag -> !flags.contains(flag))
            .isEmpty();
      }
    }
  }

  @Test
  void aMemberServesAllRoutes() throws Exception {
    try (CompanionCluster today = CompanionCluster.builder().members(1).start()) {
      String member = today.endpoints().get(0);

      for (CompanionBuild build : released) {
        assertThat(build.memberPages())
            .isNotEmpty()
            .allSatisfy(path -> assertThat(status("GET", member + path)).as(path).isEqualTo(200));
        // A known path refuses the body, or belongs to a service that the companion lacks.
        assertThat(build.gatewayPaths())
            .isNotEmpty()
            .allSatisfy(path -> assertThat(status("POST", member + path)).as(path).isIn(400, 501));
      }
    }
  }

  @Test
  void theConsoleServesAllRoutes() throws Exception {
    try (CompanionCluster today = CompanionCluster.builder().members(1).console(0, TOKEN).start()) {
      String console = today.consoleUrl().orElseThrow();

      for (CompanionBuild build : released) {
        assertThat(build.consolePages())
            .isNotEmpty()
            .allSatisfy(path -> assertThat(status("GET", console + path)).as(path).isEqualTo(200));
        assertThat(build.consoleActions())
            .isNotEmpty()
            .allSatisfy(action -> assertThatIsKnown(console, action));
      }
    }
  }

  /** A single member has no follower, so an action that is known ends in a conflict. */
  private void assertThatIsKnown(String console, String action) throws Exception {
    String query = Set.of("delay", "slow").contains(action) ? "?millis=1" : "";
    String path = "/members/follower/" + action + query;
    assertThat(status("POST", console + path)).as(path).isEqualTo(409);
  }

  /** Sends a request, whose body is no JSON, and does not wait for the end of the response. */
  private int status(String method, String url) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Authorization", "Bearer " + TOKEN)
            .method(method, HttpRequest.BodyPublishers.ofString(method.equals("GET") ? "" : "?"))
            .build();
    HttpResponse<InputStream> response =
        http.send(request, HttpResponse.BodyHandlers.ofInputStream());
    response.body().close();
    return response.statusCode();
  }
}
