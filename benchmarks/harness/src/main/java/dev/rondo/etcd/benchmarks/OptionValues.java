package dev.rondo.etcd.benchmarks;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Parses the values of an option. An invalid one causes an {@link IllegalArgumentException}. */
public record OptionValues(String name, String value) {
  /** Returns a positive number. */
  public int number() {
    return number(name, value);
  }

  /** Returns the positive number in a value of this option. */
  public static int number(String name, String value) {
    if (!value.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException(name + " must be at least 1, was " + value);
    }
    return Integer.parseInt(value);
  }

  /** Returns the distinct positive numbers between the commas. */
  public List<Integer> numbers() {
    return list().stream().map(word -> number(name, word)).distinct().toList();
  }

  /** Returns a positive number of seconds. */
  public Duration seconds() {
    return Duration.ofSeconds(number());
  }

  /** Returns a positive number of milliseconds. */
  public Duration millis() {
    return Duration.ofMillis(number());
  }

  /** Returns the words between the commas. */
  public List<String> list() {
    return list(value);
  }

  /** Returns the words between the commas of a value. */
  public static List<String> list(String value) {
    return List.of(value.split(",", -1));
  }

  /** Returns the constants of {@code type} that {@code value} lists. */
  public <E extends Enum<E>> Set<E> some(Class<E> type) {
    return some(EnumSet.allOf(type));
  }

  /** Returns the constants that {@code value} lists, in lower case and with hyphens. */
  public <E extends Enum<E>> Set<E> some(Collection<E> choices) {
    return some(choices, name, value);
  }

  /** Returns the constants that a value of this option lists. */
  public static <E extends Enum<E>> Set<E> some(Collection<E> choices, String name, String value) {
    Set<E> chosen = new TreeSet<>();
    for (String word : list(value)) {
      chosen.add(
          choices.stream()
              .filter(constant -> word(constant).equalsIgnoreCase(word))
              .findAny()
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          name + " must be of " + words(choices) + ", was " + word)));
    }
    return chosen;
  }

  private static String words(Collection<? extends Enum<?>> choices) {
    return choices.stream().map(OptionValues::word).collect(Collectors.joining(", "));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the clients in {@code known} whose names begin with one of {@code names}, in any case.
   */
  public static List<Contestant> clients(List<String> names, List<Contestant> known) {
    for (String name : names) {
      if (known.stream().noneMatch(client -> client.isNamed(name))) {
        throw new IllegalArgumentException(
            "--clients must be of "
                + known.stream().map(Contestant::name).collect(Collectors.joining(", "))
                + ", was "
                + name);
      }
    }
    return known.stream().filter(client -> names.stream().anyMatch(client::isNamed)).toList();
  }
}
