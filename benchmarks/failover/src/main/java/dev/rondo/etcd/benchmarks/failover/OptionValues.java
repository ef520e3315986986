package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Contestant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Parses the values of options. An invalid one causes an {@link IllegalArgumentException}. */
public final class OptionValues {
  private OptionValues() {}

  /** Returns a positive number. */
  public static int number(String name, String value) {
    if (!value.matches("[1-9][0-9]{0,5}")) {
      throw new IllegalArgumentException(name + " must be at least 1, was " + value);
    }
    return Integer.parseInt(value);
  }

  /** Returns the words between the commas. */
  public static List<String> list(String value) {
    return List.of(value.split(",", -1));
  }

  /** Returns the constants that {@code value} lists, in lower case and with hyphens. */
  public static <E extends Enum<E>> Set<E> some(Collection<E> choices, String name, String value) {
    Set<E> chosen = new TreeSet<>();
    for (String word : list(value)) {
      chosen.add(
          choices.stream()
              .filter(constant -> word(constant).equals(word))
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

  /** Returns the clients in {@code known} whose names begin with one of {@code names}. */
  public static List<Contestant> clients(List<String> names, List<Contestant> known) {
    for (String name : names) {
      if (known.stream().noneMatch(client -> client.name().startsWith(name))) {
        throw new IllegalArgumentException(
            "--clients must be of "
                + known.stream().map(Contestant::name).collect(Collectors.joining(", "))
                + ", was "
                + name);
      }
    }
    return known.stream()
        .filter(client -> names.stream().anyMatch(client.name()::startsWith))
        .toList();
  }
}
