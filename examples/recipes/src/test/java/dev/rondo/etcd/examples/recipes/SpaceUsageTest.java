package dev.rondo.etcd.examples.recipes;

import static dev.rondo.etcd.examples.recipes.MirrorTest.keys;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SpaceUsageTest {
  @AutoClose private EtcdCluster cluster;
  @AutoClose private Etcd etcd;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Test
  void listsTheLargestGroupsUnderThePrefixAndSumsUpTheOthers() {
    start(1);
    etcd.kv().putAll(Map.of("a/big/1", "x".repeat(2_000), "a/big/deep/2", "y", "a/big", "z"));
    etcd.kv().putAll(Map.of("a/line\nbreak", "x".repeat(500), "b/outside", "x".repeat(9_000)));
    etcd.kv().putAll(keys("a/small-", 30, "12345"));

    List<String> lines = report("a/", new PrintStream(output, true, UTF_8));

    assertThat(lines)
        .startsWith("bytes keys", "2,020 2 a/big/", "512 1 a/line?break", "15 1 a/small-10")
        .containsSequence("176 13 (others)", "2,978 34 (total)")
        .anyMatch(line -> line.endsWith("other keys, history and overhead"));
    assertThat(lines.indexOf("176 13 (others)")).isEqualTo(21);
  }

  @Test
  void countsEachKeyOnceIfEtcdCompactsDuringTheScan() {
    start(1);
    etcd.kv().putAll(keys("a/", 12_000, ""));
    var compacting =
        new PrintStream(output, true, UTF_8) {
          @Override
          public PrintStream printf(Locale locale, String format, Object... values) {
            if (format.startsWith("read ")) {
              etcd.kv().compact(etcd.kv().put("b", "").header().revision());
            }
            return super.printf(locale, format, values);
          }
        };

    assertThat(report("a/", compacting))
        .anyMatch(line -> line.startsWith("read 10,000 keys"))
        .anyMatch(line -> line.startsWith("etcd has compacted"))
        .contains("72,890 12,000 (total)");
  }

  @Test
  @FullRun.Scenarios
  void tellsHistoryFromFreeSpace() {
    cluster = EtcdBackend.real().get(0).cluster().members(1).start();
    etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
    IntStream.range(0, 50).forEach(i -> etcd.kv().put("a", "x".repeat(100_000)));

    await() // etcd updates the sizes when it commits to its file
        .untilAsserted(() -> assertThat(size("history and overhead")).isGreaterThan(4_900_000));
    assertThat(size("the keys above")).isEqualTo(100_001);

    etcd.kv().compact(etcd.kv().put("b", "").header().revision(), compact -> compact.physical());

    await()
        .untilAsserted(
            () -> {
              etcd.kv().put("b", ""); // etcd releases the pages at a later commit
              assertThat(size("free")).isGreaterThan(4_000_000);
              assertThat(size("history and overhead")).isLessThan(1_000_000);
            });
  }

  @Test
  @FullRun.Heavy
  void readsAStoreLargerThanItsHeapAfterTheLeaderWasKilled() throws Exception {
    start(3);
    etcd.kv().putAll(keys("events/", 30_000, "x".repeat(400)));
    Bytes secret = Bytes.utf8("x".repeat(100_000));
    etcd.kv()
        .putAll(
            IntStream.range(0, 1_500)
                .mapToObj(i -> Map.entry(Bytes.utf8("secrets/" + i), secret))
                .toList());
    cluster.awaitLeader().kill();
    List<String> command = new ArrayList<>(List.of("-Xmx64m"));
    command.addAll(
        JavaProgram.arguments(SpaceUsage.class, List.of(String.join(",", cluster.endpoints()))));

    ProgramResult result = JavaProgram.run(command);

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(lines(result.output()))
        .containsSequence("150,016,890 1,500 secrets/", "12,348,890 30,000 events/")
        .satisfiesOnlyOnce(line -> assertThat(line).startsWith("no status"))
        .filteredOn(line -> line.endsWith("database file"))
        .hasSize(2);
  }

  private void start(int members) {
    cluster = EtcdBackend.real().get(0).cluster().members(members).start();
    etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  private long size(String what) {
    var line = Pattern.compile("([\\d,]+) " + what);
    var match = line.matcher(String.join("\n", report("", new PrintStream(output, true, UTF_8))));
    assertThat(match.find()).as(what).isTrue();
    return Long.parseLong(match.group(1).replace(",", ""));
  }

  private List<String> report(String prefix, PrintStream out) {
    output.reset();
    SpaceUsage.report(etcd, prefix, out);
    return lines(output.toString(UTF_8));
  }

  private static List<String> lines(String text) {
    return text.lines().map(line -> line.strip().replaceAll(" +", " ")).toList();
  }
}
