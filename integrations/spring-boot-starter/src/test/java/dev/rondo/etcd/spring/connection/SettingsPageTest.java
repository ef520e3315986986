package dev.rondo.etcd.spring.connection;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.testing.ManualPage;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the tables of {@code docs/settings.md} with the builders and the Spring properties. */
class SettingsPageTest {
  private static final String PAGE = "docs/settings.md";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** A builder with its defaults, by the heading of the section that lists its settings. */
  private static final Map<String, Object> BUILDERS =
      Map.of(
          "Client builder", Etcd.builder(),
          "Call settings", CallSettings.builder(),
          "TLS settings", Tls.builder(),
          "DNS discovery", DnsSrv.builder("example.invalid"),
          "Member list updates", MemberSync.builder(),
          "gRPC tuning", GrpcTuning.builder());

  /** The methods marked {@code @Internal}. That annotation is not visible at run time. */
  private static final Set<String> INTERNAL =
      Set.of(
          "dropIn",
          "environment",
          "exactlyOnceAsIn",
          "parent",
          "queueUpdate",
          "unmergedWatches",
          "stepOf");

  /** A table row. Its name is the section and the method, as in "Call settings: timeout". */
  private record Row(String name, String defaultValue, String properties, String advice) {}

  @Test
  void listsEverySettingExactlyOnce() {
    List<String> documented = rows().stream().map(Row::name).toList();

    assertPageListsExactly("settings", settings(setter -> true), documented);
    assertThat(documented).as("rows in %s", PAGE).doesNotHaveDuplicates();
  }

  @Test
  void marksExactlyTheDeprecatedSettings() {
    assertThat(rows())
        .filteredOn(row -> row.advice().startsWith("Deprecated."))
        .map(Row::name)
        .as("settings that %s marks as deprecated", PAGE)
        .hasSameElementsAs(settings(setter -> setter.isAnnotationPresent(Deprecated.class)));
  }

  @Test
  void listsExactlyTheSpringPropertiesOfTheClient() throws IOException {
    List<String> documented =
        rows().stream()
            .flatMap(row -> CODE.matcher(row.properties()).results())
            .map(code -> code.group(1))
            .toList();
    List<String> actual =
        EtcdPropertiesTest.namesOfTheConnection()
            .filter(name -> !name.contains("health.")) // not a setting of the client
            .toList();

    assertPageListsExactly("Spring properties", actual, documented);
  }

  private static void assertPageListsExactly(
      String kind, List<String> actual, List<String> documented) {
    assertThat(actual)
        .filteredOn(name -> !documented.contains(name))
        .as("%s missing from %s", kind, PAGE)
        .isEmpty();
    assertThat(documented)
        .filteredOn(name -> !actual.contains(name))
        .as("%s in %s that do not exist", kind, PAGE)
        .isEmpty();
  }

  /** {@code fields} are the paths of the builder's fields that hold the setting. */
  @ParameterizedTest
  @CsvSource({
    "Client builder, allowNewCluster, allowsNewCluster",
    "Client builder, maxConnectionsPerEndpoint, maxConnectionsPerEndpoint",
    "Client builder, connectTimeout, connectTimeout",
    "Client builder, maxTxnOps, writes.maxTxnOps",
    "Client builder, policy, policy",
    "Client builder, liveness, liveness.quietThreshold liveness.probeTimeout",
    "Client builder, heartbeat, liveness.heartbeat",
    "Call settings, timeout, timeout",
    "Call settings, exactlyOnce, exactlyOnce",
    "Call settings, idempotent, idempotent",
    "Call settings, batching, batching",
    "Call settings, waitForReady, waitForReady",
    "Call settings, background, background",
    "TLS settings, reloadEvery, reloadEvery",
    "DNS discovery, plaintext, plaintext",
    "Member list updates, interval, interval"
  })
  void statesTheDefaultThatTheBuilderHas(String section, String method, String fields) {
    String name = section + ": " + method;
    List<String> stated =
        rows().stream()
            .filter(row -> row.name().equals(name))
            .map(row -> row.defaultValue().replace("`", ""))
            .toList();

    assertThat(requireNonNull(BUILDERS.get(section)))
        .extracting(fields.split(" "))
        .satisfies(
            values ->
                assertThat(stated)
                    .as("the default of \"%s\" in %s", name, PAGE)
                    .containsExactly(
                        values.stream().map(SettingsPageTest::format).collect(joining(" and "))));
  }

  private static String format(@Nullable Object value) {
    if (value == null) {
      return "unset";
    }
    if (value instanceof Duration time) {
      return time.toMillisPart() == 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
    }
    return value.toString();
  }

  /** Returns the names that the rows must have. Overloads of a method share one row. */
  private static List<String> settings(Predicate<Method> filter) {
    return BUILDERS.entrySet().stream()
        .flatMap(
            section ->
                settersOf(section.getValue().getClass())
                    .filter(filter)
                    .map(setter -> section.getKey() + ": " + setter.getName()))
        .distinct()
        .toList();
  }

  private static Stream<Method> settersOf(Class<?> builder) {
    return Stream.of(builder.getMethods())
        .filter(method -> method.getReturnType() == builder)
        .filter(method -> !INTERNAL.contains(method.getName()));
  }

  private static List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    String section = "";
    for (String line : new ManualPage(Path.of("../..", PAGE)).text().lines().toList()) {
      if (line.startsWith("## ")) {
        section = line.substring("## ".length());
      } else if (line.startsWith("| `")) {
        String[] cells = line.split(" *\\| *", -1);
        String method = cells[1].replaceAll("^`|\\(.*", "");
        rows.add(new Row(section + ": " + method, cells[2], cells[3], cells[4]));
      }
    }
    return rows;
  }
}
