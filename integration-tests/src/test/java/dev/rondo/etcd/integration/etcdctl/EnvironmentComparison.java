package dev.rondo.etcd.integration.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.CommandResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives the same variables to etcdctl and to {@code fromEnvironment}, and lets both read {@link
 * #KEY}. Each server stores its own name there, so the result shows which server was reached.
 *
 * @param placeholders the replacements for words such as {@code $ca}
 */
record EnvironmentComparison(Path etcdctl, Map<String, String> placeholders) {
  static final String KEY = "server";

  private static final String COMMAND_TIMEOUT = "ETCDCTL_COMMAND_TIMEOUT";
  private static final String FAILS = "fails";
  private static final String REJECTS = "rejects ";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$(\\w+)");

  /**
   * Checks the results of both clients.
   *
   * @param assignments such as {@code ENDPOINTS=$plain & USER=a:b}, without the variables' prefix
   * @param ofEtcdctl the name of a server, or "fails"
   * @param ofRondo also "same", or "rejects" and a part of the builder's message
   */
  void check(String assignments, String ofEtcdctl, String ofRondo) {
    Map<String, String> variables = variables(assignments, ofEtcdctl.equals(FAILS));

    // etcdctl's get starts its timer before it reads the variables, so only the flag has an effect.
    String timeout = "--command-timeout=" + variables.remove(COMMAND_TIMEOUT);
    CommandResult result = runEtcdctl(variables, timeout);
    assertThat(result.code() == 0 ? result.output().strip() : FAILS)
        .as("etcdctl with %s: %s", assignments, result.complaints())
        .isEqualTo(ofEtcdctl);

    String expected = ofRondo.equals("same") ? ofEtcdctl : ofRondo;
    String actual = runRondo(variables(assignments, expected.equals(FAILS)));
    if (expected.startsWith(REJECTS)) {
      assertThat(actual)
          .as("Rondo with %s", assignments)
          .startsWith(REJECTS)
          .contains(expected.substring(REJECTS.length()));
    } else {
      assertThat(actual).as("Rondo with %s", assignments).startsWith(expected);
    }
  }

  /** Some failures show only as a timeout, so a client that has to fail gets a short one. */
  Map<String, String> variables(String assignments, boolean hasToFail) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("ETCDCTL_DIAL_TIMEOUT", hasToFail ? "500ms" : "30s");
    variables.put(COMMAND_TIMEOUT, hasToFail ? "500ms" : "30s");
    for (String assignment : assignments.split(" & ", -1)) {
      String[] parts = assignment.split("=", 2);
      variables.put(
          "ETCDCTL_" + parts[0],
          PLACEHOLDER
              .matcher(parts[1])
              .replaceAll(word -> Matcher.quoteReplacement(placeholders.get(word.group(1)))));
    }
    return variables;
  }

  CommandResult runEtcdctl(Map<String, String> variables, String flag) {
    List<String> command = new ArrayList<>(List.of("env", "-i"));
    variables.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(List.of(etcdctl.toString(), "get", KEY, "--print-value-only", flag));
    return Command.end(command, "");
  }

  private static String runRondo(Map<String, String> variables) {
    try (Etcd etcd = Etcd.builder().fromEnvironment(variables).build()) {
      return etcd.kv().get(KEY).orElseThrow().value().utf8();
    } catch (IllegalArgumentException | IllegalStateException e) {
      return REJECTS + e.getMessage();
    } catch (EtcdException e) {
      return FAILS + ": " + e.getMessage();
    }
  }
}
