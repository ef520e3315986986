package dev.rondo.etcd.spring;

import static java.util.stream.Collectors.joining;

import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Values that etcd accepts, but that would fill the heap if Spring expanded them. */
enum OversizedConfiguration {
  NESTED_ALIASES("data.yaml", "nodes", () -> nestedAliases("x")),
  NESTED_MERGE_KEYS(
      "data.yaml",
      "nodes",
      () ->
          "m0: &m0 {a: 1}\n"
              + lines(40, i -> "m%s: &m%1$s {a: {<<: *m%s}, b: {<<: *m%2$s}}".formatted(i, i - 1))),
  ALIASES_AS_KEYS(
      "data.yaml",
      "expands the configuration",
      () -> "k0: &k0 [a]\n" + lines(40, i -> "? &k%s [*k%s, *k%2$s]\n: 1".formatted(i, i - 1))),
  RECURSIVE_ALIAS("data.yaml", "its own parent", () -> "a: &a [1]\nb: &a {c: *a, d: *a}"),
  ALIASES_OF_A_LONG_SCALAR(
      "data.yaml",
      "characters",
      () -> "a: &a " + "x".repeat(100_000) + "\nb: [" + "*a,".repeat(10_000) + "]"),
  LONG_KEY_ABOVE_MANY_VALUES(
      "data.yaml",
      "characters",
      () -> "? " + "k".repeat(100_000) + "\n: [" + "1,".repeat(10_000) + "]"),
  MANY_VALUES("data.yaml", "nodes", () -> "a: [" + "1,".repeat(700_000) + "]"),
  MANY_YAML_DOCUMENTS("data.yaml", "documents", () -> "---\na: 1\n".repeat(150_000)),
  DEEP_YAML("data.yaml", "levels", () -> "[".repeat(1_000_000)),
  MANY_PROPERTIES("data.properties", "nodes", () -> lines(200_000, i -> "p" + i)),
  MANY_PROPERTIES_DOCUMENTS("data.properties", "documents", () -> "a=1\n#---\n".repeat(150_000)),
  LONG_NAME_OF_A_LIST(
      "data.properties",
      "characters",
      () -> "k".repeat(100_000) + "\\u005b]=" + "1,".repeat(10_000)),
  DEEP_NAME("data.properties", "levels", () -> "a.".repeat(500_000) + "a=1"),
  MANY_DEEP_NAMES("data.properties", "nodes", () -> lines(7_000, i -> "p" + i + ".a".repeat(90))),
  NESTED_PLACEHOLDERS("data.properties", "nodes", OversizedConfiguration::nestedPlaceholders),
  NESTED_PLACEHOLDERS_IN_A_CONDITION(
      "data.properties",
      "nodes",
      () -> nestedPlaceholders() + "spring.config.activate.on-profile=${p40}"),
  PLACEHOLDERS_OF_A_LONG_VALUE(
      "data.properties",
      "characters",
      () -> "a=" + "x".repeat(100_000) + "\nb=" + "${a}".repeat(10_000)),
  MANY_PLACEHOLDERS("text", "nodes", () -> "${a}".repeat(350_000)),
  DEEP_PLACEHOLDER("text", "levels", () -> "${".repeat(400_000) + "}".repeat(400_000));

  final String key;
  final String reason;

  @SuppressWarnings("ImmutableEnumChecker") // the suppliers have no state
  final Supplier<String> value;

  OversizedConfiguration(String key, String reason, Supplier<String> value) {
    this.key = key;
    this.reason = reason;
    this.value = value;
  }

  /** Returns about 500 bytes that expand to a billion copies of {@code scalar}. */
  static String nestedAliases(String scalar) {
    return "a0: &a0 %s\n".formatted(scalar)
        + lines(9, i -> "a%s: &a%1$s [%s]".formatted(i, ("*a" + (i - 1) + ",").repeat(10)));
  }

  private static String nestedPlaceholders() {
    return "p0=x\n" + lines(40, i -> "p%s=${p%s}${p%2$s}".formatted(i, i - 1));
  }

  /** Returns a line for each number from 1 to {@code count}. */
  static String lines(int count, IntFunction<String> line) {
    return IntStream.rangeClosed(1, count).mapToObj(line).collect(joining("\n", "", "\n"));
  }
}
