package dev.rondo.etcd.integration.jetcd.faults;

import java.time.Duration;

/** What the program runs on. */
enum ClientJar {
  /** It may wait for ever, so the test soon goes on without it. That excuses nothing. */
  JETCD(Duration.ofSeconds(12), Duration.ofMillis(1500)),
  RONDO(Duration.ofSeconds(90), Duration.ofSeconds(45)),
  RONDO_EXACTLY_ONCE(Duration.ofSeconds(90), Duration.ofSeconds(45));

  private final Duration stepLimit;
  private final Duration patience;

  ClientJar(Duration stepLimit, Duration patience) {
    this.stepLimit = stepLimit;
    this.patience = patience;
  }

  /** Returns how long the calls of a step may take in a healthy cluster. */
  Duration stepLimit() {
    return stepLimit;
  }

  /** Returns how long the program waits for something that should become true. */
  Duration patience() {
    return patience;
  }
}
