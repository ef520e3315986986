package dev.rondo.etcd.benchmarks.watches;

import dev.rondo.etcd.benchmarks.MarkdownTable;

/** The quantities that are measured for each client, with the goals for Rondo. */
enum Quantity {
  CREATION("all idle watches created", "%.0f ms", false, 5_000, true),
  HEAP("heap of an idle watch", "%.0f B", false, 1_000, true),
  FLOOD("one watch, batches of 100: events per CPU second", "%.0f", true, 0.9, false),
  PACED("1,000 watches, 1,000 events a second: CPU per event", "%.1f µs", true, 1.2, true);

  private final String title;
  private final String format;
  private final boolean isRatio; // compares the goal with the ratio to the stub
  private final double goal;
  private final boolean isLimit; // true if the goal is a maximum, false for a minimum

  Quantity(String title, String format, boolean isRatio, double goal, boolean isLimit) {
    this.title = title;
    this.format = format;
    this.isRatio = isRatio;
    this.goal = goal;
    this.isLimit = isLimit;
  }

  String title() {
    return title;
  }

  /** Returns whether the goal is for the ratio to the stub. */
  boolean isRatio() {
    return isRatio;
  }

  boolean isKept(double value) {
    return isLimit ? value <= goal : value >= goal;
  }

  String goal() {
    return (isLimit ? "at most " : "at least ") + (isRatio ? Double.toString(goal) : text(goal));
  }

  String text(double value) {
    return MarkdownTable.figure(format, value);
  }
}
