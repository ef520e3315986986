package dev.rondo.etcd.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Parses the values of an option. An invalid one causes an {@link IllegalArgumentException}. */
public record OptionValues(String name, String value) {
  /** Returns a positive number. */
  public int number() {
    return number(name, value);
  }

  /** Returns a number that may be 0. */
  public int count() {
    if (!value.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException(name + " must be at least 0, was " + value);
    }
    return Integer.parseInt(value);
  }

  private static int number(String name, String value) {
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

    return List.of(value.split(",", -1));
  }

  /** Returns the constants of {@code type} that {@code value} lists. */
  public <E extends Enum<E>> Set<E> some(Class<E> type) {
    return new TreeSet<>(choose(byWord(type)));
  }

  /** Returns the choices whose words {@code value} lists, in any case. */
  public <T> List<T> choose(Map<String, T> choices) {
    List<T> chosen = new ArrayList<>();
    for (String word : list()) {
      T choice = choices.get(word.toLowerCase(Locale.ROOT).replace('_', '-'));
      if (choice == null) {
        throw new IllegalArgumentException(
            name + " must be of " + String.join(", ", choices.keySet()) + ", was " + word);
      }
      chosen.add(choice);
    }
    return chosen;
  }

  private static <E extends Enum<E>> Map<String, E> byWord(Class<E> type) {
    Map<String, E> constants = new LinkedHashMap<>();
    EnumSet.allOf(type).forEach(constant -> constants.put(word(constant), constant));
    return constants;
  }

  /** Returns the name of a constant on the command line: in lower case, and with hyphens. */
  public static String word(Enum<?> constant) {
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
