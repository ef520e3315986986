package dev.rondo.etcd.integration.messages;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that the manual has an entry for every warning that the client logs. */
class LogWarningsPageTest {
  /** An entry may cut off a long text with "…", but has to quote this many characters first. */
  private static final int MIN_QUOTED = 30;

  /** Statements whose text is built elsewhere, with words from each entry that they need. */
  private static final Map<String, List<String>> BUILT_ELSEWHERE =
      Map.ofEntries(
          entry("MemberLog.java: \"{} is {}: {}. {}{}\"", loggedVerdicts()),
          entry("MemberLog.java: \"{} is back{}\"", List.of("is back")),
          entry(
              "AlarmMonitor.java: \"etcd has raised {}. {}\"",
              List.of("the NOSPACE alarm for …", "the CORRUPT alarm for …")),
          entry("Campaign.java: Election.TASK_FAILED", List.of("resigns and campaigns again")),
          entry("Campaign.java: Election.CAMPAIGN_FAILED", List.of("attempt to become the leader")),
          entry("HiddenProperties.java: warning(name, source, winner)", List.of("overrides it")),
          entry(
              "JetcdConflict.java: copy.advice()",
              List.of("both on the class path", "were merged into", "own copy of jetcd")));

  /** Statements that only pass on a text which is checked elsewhere, or that log no warning. */
  private static final Set<String> WITHOUT_OWN_TEXT =
      Set.of(
          "BackgroundCodec.java: thread",
          "BuilderSettings.java: from",
          "Calls.java: warning",
          "CredentialReloader.java: found",
          "EnvironmentUpdater.java: LOG::warn",
          "EtcdImport.java: log::warn",
          "FailureLog.java: \"{}: {}\"",
          "FailureLog.java: message",
          "GrpcCalls.java: warning",
          "HiddenProperties.java: name",
          "JetcdConflict.java: copy.isHidden() ? Level.WARNING : Level.ERROR",
          "MicrometerCall.java: new EtcdCallFailed(status)",
          "OwnClientCheck.java: bean",
          "PendingRevocation.java: failure",
          "PropertyCheck.java: LOG::warn",
          "Recipes.java: warning");

  private static List<LoggedWarning> warnings;

  @BeforeAll
  static void scanSources() throws IOException {
    warnings = WarningScanner.findAll();
  }

  @Test
  void everyWarningHasAnEntry() {
    List<String> entries = TroubleshootingPage.warnings();

    List<String> missing = new ArrayList<>();
    for (LoggedWarning warning : warnings) {
      for (String text : missingTexts(warning, entries)) {
        missing.add(
            "%n`%s`, logged by %s in %s".formatted(text, warning.expression(), warning.file()));
      }
    }

    assertThat(missing)
        .as(
            "warnings without an entry in %s. Add a heading with the text. If the text is built"
                + " elsewhere, also add the statement to BUILT_ELSEWHERE",
            TroubleshootingPage.WARNINGS)
        .isEmpty();
  }

  @Test
  void everyLogStatementInTheExemptionListsStillExists() {
    assertThat(warnings)
        .map(LoggedWarning::statement)
        .containsAll(BUILT_ELSEWHERE.keySet())
        .containsAll(WITHOUT_OWN_TEXT);
  }

  private static List<String> missingTexts(LoggedWarning warning, List<String> entries) {
    if (WITHOUT_OWN_TEXT.contains(warning.statement())) {
      return List.of();
    }
    List<String> required = BUILT_ELSEWHERE.get(warning.statement());
    if (required != null) {
      return required.stream()
          .filter(words -> entries.stream().noneMatch(entry -> entry.contains(words)))
          .toList();
    }
    boolean hasEntry = entries.stream().anyMatch(entry -> quotes(entry, warning.text()));
    return hasEntry ? List.of() : List.of(warning.text());
  }

  private static boolean quotes(String entry, String text) {
    String start = entry.replaceFirst("…$", "");
    boolean isCutOff = !start.equals(entry) && start.length() >= MIN_QUOTED;
    return isCutOff ? text.startsWith(start) : text.equals(entry);
  }

  /** The client logs the three other verdicts at the level INFO, or not at all. */
  private static List<String> loggedVerdicts() {
    var others = EnumSet.of(MemberVerdict.HEALTHY, MemberVerdict.SLOW, MemberVerdict.DEFRAGMENTING);
    return EnumSet.complementOf(others).stream().map(verdict -> "member … is " + verdict).toList();
  }
}
