package dev.rondo.etcd.benchmarks.watches;

/** The key prefixes of watches. The prefix determines which events the server sends. */
public final class WatchKeys {
  private WatchKeys() {}

  /** The server sends no events. */
  public static final String IDLE = "idle/";

  /** The server sends events as fast as the client reads them, in batches of {@link #BATCH}. */
  public static final String FLOOD = "flood/";

  /**
   * The server sends single events to all these watches in turn, {@link #EVENTS_PER_SECOND} in
   * total.
   */
  public static final String PACED = "paced/";

  /** As {@link #PACED}, at ten times the rate, so that a JVM soon has compiled their path. */
  public static final String RAPID = "rapid/";

  /** The number of events in a message for {@link #FLOOD}. */
  public static final int BATCH = 100;

  /** The number of events per second for {@link #PACED}. */
  public static final int EVENTS_PER_SECOND = 1_000;

  /** The size of each value in bytes. */
  public static final int VALUE_SIZE = 64;
}
