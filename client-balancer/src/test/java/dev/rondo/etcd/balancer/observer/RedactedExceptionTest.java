package dev.rondo.etcd.balancer.observer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Each case needs its own JVM, because slf4j-simple reads its levels only once. */
@Slow
class RedactedExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "defaultLogLevel=debug, false",
    "defaultLogLevel=trace, false",
    "log.dev.rondo=trace, false",
    "log.rondo.unredacted=trace, true",
    "log.rondo.unredacted=trace log.dev.rondo=trace defaultLogLevel=debug, true",
    "log.rondo.unredacted=trace log.rondo=info defaultLogLevel=trace, true"
  })
  void printsMessagesOnlyIfTheLoggerIsEnabledByItsOwnName(String levels, boolean isPrinted)
      throws Exception {
    List<String> arguments = new ArrayList<>(JavaProgram.arguments(Program.class, List.of()));
    for (String level : levels.split(" ", -1)) {
      arguments.add(arguments.indexOf("-cp"), "-Dorg.slf4j.simpleLogger." + level);
    }

    String output = JavaProgram.run(arguments).output();

    assertThat(output).contains("IllegalStateException", "set the logger rondo.unredacted");
    assertThat(output.contains("hunter2")).as(output).isEqualTo(isPrinted);
  }

  @Test
  void copiesOnlyTheFirstOfThousandsOfNestedExceptions() {
    Throwable thrown = new IllegalStateException();
    for (int i = 0; i < 20_000; i++) {
      thrown = new IllegalArgumentException("bad item", thrown);
      thrown.addSuppressed(new IllegalStateException());
    }

    String trace = Throwables.getStackTraceAsString(RedactedException.forLog(thrown));

    assertThat(trace.lines().filter(line -> line.contains("RedactedException: "))).hasSize(20);
  }

  static final class Program {
    private Program() {}

    public static void main(String[] arguments) {
      LoggerFactory.getLogger(Program.class)
          .error("failed", RedactedException.forLog(new IllegalStateException("hunter2")));
    }
  }
}
