package dev.rondo.etcd.integration.jetcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.classpath.JetcdJars;
import dev.rondo.etcd.integration.jetcd.program.LongestWaitProgram;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what a program written for jetcd gains when only its jars are exchanged. */
@FullRun.Scenarios
@Timeout(180)
@Measured
class FrozenFollowerTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void theLongestWaitFallsFromTenSecondsToHalfASecond(EtcdBackend backend, @TempDir Path folder)
      throws Exception {
    CompiledPrograms programs = CompiledPrograms.of(LongestWaitProgram.class, folder);
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        RunningProgram jetcd =
            RunningProgram.start(programs, JetcdJars.original(JetcdJars.VERSION), cluster);
        RunningProgram rondo = RunningProgram.start(programs, JetcdJars.overRondo(), cluster)) {
      rondo.longestWait(); // warms up the JVM

      cluster.followers().get(0).pause();

      new Figure(
              backend + ", jetcd's API over Rondo, a follower frozen: longest wait",
              Duration.ofMillis(500))
          .check(rondo.longestWait());
      assertThat(jetcd.longestWait()).isGreaterThanOrEqualTo(Duration.ofSeconds(10));
    }
  }

  private record RunningProgram(Process process) implements AutoCloseable {
    /** Returns once the program is warm. */
    static RunningProgram start(CompiledPrograms programs, List<File> jars, EtcdCluster cluster)
        throws IOException {
      Process process =
          JavaProgram.prepare(
                  programs.command(jars, LongestWaitProgram.class.getName(), cluster.endpoints()))
              .start();
      assertThat(process.inputReader().readLine()).isNotNull();
      return new RunningProgram(process);
    }

    Duration longestWait() throws IOException {
      process.outputWriter().append('\n').flush();
      return Duration.ofMillis(Long.parseLong(process.inputReader().readLine()));
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }
}
