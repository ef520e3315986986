package dev.rondo.etcd.benchmarks.fleet;

/** What happens to a fleet, in this order. */
enum FleetPhase {
  START("all start at once"),
  IDLE("idle"),
  READS("idle, while another client reads"),
  LEADER("the leader is killed"),
  RESTART("the cluster restarts");

  private final String title;

  FleetPhase(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  boolean isIdle() {
    return this == IDLE || this == READS;
  }

  boolean isFault() {
    return this == LEADER || this == RESTART;
  }
}
