package dev.rondo.etcd.integration;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Smoke;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules of {@code CONTRIBUTING.md} for tests, as far as their sources show them. */
@CiOnly
class TestRulesTest {
  private static final List<SourceStatement> statements = new ArrayList<>();

  /** The text between two semicolons, without white space. */
  private record SourceStatement(Path file, String text) {}

  @BeforeAll
  static void readTests() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(".."))) {
      for (Path file : files.filter(TestRulesTest::isAnotherTest).toList()) {
        for (String text : Files.readString(file).replaceAll("\\s+", "").split(";", -1)) {
          statements.add(new SourceStatement(file.getFileName(), text));
        }
      }
    }
    assertThat(statements).hasSizeGreaterThan(10_000);
  }

  private static boolean isAnotherTest(Path file) {
    String name = file.toString();
    return name.endsWith(".java")
        && name.contains("/src/test/java/")
        && !file.endsWith("TestRulesTest.java");
  }

  private static List<SourceStatement> containing(String regex) {
    var isFound = Pattern.compile(regex).asPredicate();
    return statements.stream().filter(statement -> isFound.test(statement.text())).toList();
  }

  @Test
  void noWaitHasAHardCodedTimeoutUnder30Seconds() {
    assertThat(
            containing(
                "\\.(atMost|succeedsWithin|failsWithin)\\((Duration\\.)?of(Millis|Seconds\\([12]?\\d\\))"))
        .as("waits that need PATIENCE or Timed.limit")
        .isEmpty();
  }

  @Test
  void noSocketHasAHardCodedTimeout() {
    assertThat(containing("setSoTimeout\\(\\d"))
        .as("reads that need PATIENCE_MILLIS or readUntilSilence")
        .isEmpty();
  }

  @Test
  void wallClockLimitsAreAssertedOnlyInsideTimedCheck() {
    assertThat(
            containing(
                "assertThat\\(.*(System\\.nanoTime|timeOf)\\(.*\\.is(LessThan|Between|CloseTo)"))
        .isNotEmpty()
        .allMatch(statement -> statement.text().contains("Timed.check("));
  }

  @Test
  void noStaticFieldNeedsAnExternalProgram() {
    assertThat(containing("staticfinal[\\w<>]+=[^\"]*(OutsideProgram|EtcdBackend|DnsServer)\\."))
        .as("fields that make their class fail where it should be skipped")
        .isEmpty();
  }

  @Test
  void noMethodNameBeginsWithALetterAndNumberPrefix() {
    assertThat(containing("void[a-z]\\d+_")).isEmpty();
  }

  @Test
  void theFullRunScriptSelectsEveryFullRunTag() throws IOException {
    String script = Files.readString(Path.of("../.ci/full"));

    assertThat(tagsOfMarks())
        .isNotEmpty()
        .allSatisfy(
            tag -> assertThat(script).containsPattern("(tests|one_at_a_time|\\|) '?" + tag));
  }

  @Test
  void jqwikTestsUsePlainTagsInsteadOfTheJunitTagAnnotations() {
    Set<Path> ofJqwik =
        containing("importnet\\.jqwik\\.api\\.Property$").stream()
            .map(SourceStatement::file)
            .collect(Collectors.toSet());

    assertThat(containing("@(Slow|CiOnly|FullRun)[^{]*class[A-Z]"))
        .extracting(SourceStatement::file)
        .doesNotContainAnyElementsOf(ofJqwik);
    assertThat(containing("@Tag\\(\"full\"\\)"))
        .allSatisfy(
            statement ->
                assertThat(statement.text())
                    .containsAnyOf(
                        tagsOfMarks().map("@Tag(\"%s\")"::formatted).toArray(String[]::new)));
  }

  private static Stream<String> tagsOfMarks() {
    return Stream.of(FullRun.class.getClasses())
        .flatMap(mark -> Stream.of(mark.getAnnotationsByType(Tag.class)))
        .map(Tag::value)
        .filter(tag -> !tag.equals("full"));
  }

  @Test
  void theParentPomListsEveryTag() throws IOException {
    String pom = Files.readString(Path.of("../packaging/parent/pom.xml"));
    Stream<String> others =
        Stream.of(Slow.class, Smoke.class, CiOnly.class, Measured.class)
            .map(mark -> mark.getAnnotation(Tag.class).value());

    assertThat(pom.replaceFirst("(?s).*<known.tags>(.*?)<.*", "$1").split("\\|", -1))
        .hasSameElementsAs(
            Stream.concat(Stream.concat(tagsOfMarks(), others), Stream.of("full")).toList());
  }

  @Test
  void theFullRunScriptRejectsAMisspeltPartAndListsTheValidParts() throws Exception {
    List<String> parts = Command.run("../.ci/full", "--list").lines().toList();

    ProgramResult result =
        ProgramResult.of(new ProcessBuilder("../.ci/full", "seeds", "sedes"), PATIENCE);

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.output()).contains("\"sedes\"", "regular").contains(parts);
  }
}
