package dev.rondo.etcd.companion.consensus;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The additional delay of messages on a link. */
record Delay(Duration least, Duration jitter) {
  Delay {
    if (least.isNegative() || jitter.isNegative()) {
      throw new IllegalArgumentException(
          "delay and jitter must not be negative, but were %s and %s"
              .formatted(UnitText.duration(least), UnitText.duration(jitter)));
    }
  }

  long nextNanos() {
    return least.toNanos() + ThreadLocalRandom.current().nextLong(jitter.toNanos() + 1);
  }
}
