package dev.rondo.etcd.testing.history;

import java.util.Random;

/** What happens to a request. */
enum Fate {
  /** The client receives a response. */
  ANSWERED,
  /** The server rejects it. */
  REFUSED,
  /** It never arrives, which the client cannot know. */
  LOST,
  /** It is applied, but the response is lost. */
  ANSWER_LOST,
  /** It is applied some time after the client gave up. */
  LATE,
  /** It is applied, but the client ends before it receives the response. */
  CLIENT_DIES;

  static Fate draw(Random random, double trouble) {
    return random.nextDouble() >= trouble
        ? ANSWERED
        : values()[1 + random.nextInt(values().length - 1)];
  }
}
