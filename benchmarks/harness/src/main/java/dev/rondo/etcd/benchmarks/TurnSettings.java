package dev.rondo.etcd.benchmarks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** How often and for how long the clients of a benchmark take turns. Not thread-safe. */
public final class TurnSettings {
  private int rounds;
  private int roundMillis;
  private int warmUpMillis;

  /** Takes the defaults. */
  public TurnSettings(int rounds, int roundMillis, int warmUpMillis) {
    this.rounds = rounds;
    this.roundMillis = roundMillis;
    this.warmUpMillis = warmUpMillis;
  }

  /**
   * Adds {@code --rounds}, {@code --round-millis} and {@code --warm-up-millis} to a parser, and
   * returns that.
   */
  public OptionParser addTo(OptionParser parser) {
    return parser
        .on("--rounds", option -> rounds = option.number())
        .on("--round-millis", option -> roundMillis = option.number())
        .on("--warm-up-millis", option -> warmUpMillis = option.number());
  }

  /**
   * Returns the clients in the order of a round. Each round begins with another one, so that other
   * load on the machine affects all alike.
   */
  public static <T> List<T> order(Collection<T> clients, int round) {
    List<T> order = new ArrayList<>(clients);
    Collections.rotate(order, round);
    return order;
  }

  public int rounds() {
    return rounds;
  }

  public int roundMillis() {
    return roundMillis;
  }

  public int warmUpMillis() {
    return warmUpMillis;
  }

  /** Returns the words for the caption of a table. */
  @Override
  public String toString() {
    return "%s. Medians of %d rounds of %d ms"
        .formatted(MarkdownTable.machine(), rounds, roundMillis);
  }
}
