package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses the console of the program from other languages, as the guide shows it. */
@FullRun.BeforeRelease
class ProgramConsoleTest {
  @Test
  void theExampleInPythonKillsTheLeaderWithTheTokenOfTheBanner() throws IOException {

    try (var server = ServerProcess.start("--members=3", "--console-port=0")) {
      var urlAndToken = server.banner("console").split("/#token=", 2);

      var output =
          Command.run(
              "env",
              "no_proxy=*",
              OutsideProgram.PYTHON3.require(),
              "../examples/python/kill_the_leader.py",
              urlAndToken[0],
              urlAndToken[1]);

      assertThat(output).startsWith("the order survived the death of m");
    }
  }

  @Test
  void curlUsesAChosenTokenThatIsNeverPrinted() throws IOException {
    try (var server = ServerProcess.start("--console-port=0", "--console-token=my-token")) {
      var url = server.banner("console").replace("/#token=YOUR_TOKEN", "");
      var curl = new Curl(url, List.of("--oauth2-bearer", "my-token"));

      assertThat(curl.post("/members/leader/pause", ""))
          .contains("\"paused\":true")
          .endsWith("200");
      assertThat(curl.get("/")).contains("<title>Rondo companion</title>");
      assertThat(server.output()).doesNotContain("my-token");
    }
  }
}
