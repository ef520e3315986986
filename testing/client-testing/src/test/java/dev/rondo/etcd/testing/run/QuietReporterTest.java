package dev.rondo.etcd.testing.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@CiOnly
class QuietReporterTest {
  @Test
  void onlyATestThatFailsShowsItsLogAndTheCommandThatRepeatsIt(@TempDir Path module)
      throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("-Drondo.quiet=true", "-Drondo.module=kv", "-Detcd.bin=/my etcd"));
    arguments.addAll(JavaProgram.arguments(Talkative.class, List.of()));

    String console =
        ProgramResult.of(
                JavaProgram.prepare(arguments).directory(module.toFile()), JavaProgram.LIMIT)
            .output();

    assertThat(console)
        .containsSubsequence(
            "AssertionError: on purpose",
            "a warning",
            "--no-such-option",
            "mvn -pl :kv -am package -Dtest='QuietReporterTest$Talkative#fails'"
                + " -Drondo.tags=ci -Detcd.bin='/my etcd'")
        .doesNotContain("all is well");
    assertThat(module.resolve("target/surefire-reports/" + Talkative.class.getName() + ".log"))
        .content()
        .contains("all is well", "a warning");
  }

  @CiOnly
  static class Talkative {
    public static void main(String[] arguments) {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectClass(Talkative.class))
                  .build());
    }

    @Test
    void passes() {
      System.out.println("all is well");
    }

    @Test
    void fails() throws Exception {
      System.err.println("a warning");
      JavaProgram.prepare(List.of("--no-such-option")).start().waitFor();
      throw new AssertionError("on purpose");
    }
  }
}
