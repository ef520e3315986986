package dev.rondo.etcd.benchmarks.throughput;

/** Which member leads while the clients take their turns. */
enum LeaderPlace {
  /** The best case for IBM's client, which sends all calls to one member. */
  IBM("the member that IBM's client uses, if that takes part"),
  FIRST("first in the list of endpoints"),
  LAST("last in the list of endpoints");

  private final String description;

  LeaderPlace(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }
}
