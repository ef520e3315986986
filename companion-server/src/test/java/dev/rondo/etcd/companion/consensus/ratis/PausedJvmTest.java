package dev.rondo.etcd.companion.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.consensus.ConsensusTimings;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Stops all members at once, as the garbage collector or a debugger does. */
@Slow
@FullRun.Heavy
final class PausedJvmTest {
  private static final int PAUSES = 3;

  /** Has its own process stopped for two election timeouts, and prints who leads. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
      long pid = ProcessHandle.current().pid();
      try (var cluster = new TestCluster(ConsensusTimings.CI).startVoters(3)) {
        System.out.println(cluster.leader().leadership());
        for (int pause = 0; pause < PAUSES; pause++) {
          Command.run("sh", "-c", "kill -STOP %d; sleep 2.4; kill -CONT %d".formatted(pid, pid));
          for (long member : cluster.members()) {
            cluster.proposeMany(member, "line", 1);
          }
          System.out.println(cluster.leader().leadership());
        }
      }
    }
  }

  @Test
  void theLeaderDoesNotChangeAfterAJvmPause() {
    var printed = Command.run(JavaProgram.command(JavaProgram.arguments(Program.class, List.of())));

    var leaderships = printed.lines().toList();
    assertThat(leaderships).hasSize(1 + PAUSES).containsOnly(leaderships.get(0));
  }
}
