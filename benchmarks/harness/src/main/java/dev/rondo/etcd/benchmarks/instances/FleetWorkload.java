package dev.rondo.etcd.benchmarks.instances;

import java.time.Duration;

/** The keys, the login and the times of a fleet, which are the same for all libraries. */
public final class FleetWorkload {
  /** Who logs in, with the same word as password. */
  public static final String USER = "orders";

  /** The prefix that each client caches. */
  public static final String CONFIG = "config/";

  /** The cached key that gets a new value after each fault. */
  public static final String MARKER = CONFIG + "marker";

  /** The prefix of all services. */
  public static final String REGISTRY = "services/";

  /** The service whose instances the clients are. */
  public static final String SERVICE = "orders";

  /** The prefix of their registrations. */
  public static final String INSTANCES = REGISTRY + SERVICE + "/";

  /** The time to live of a registration, which is Rondo's default. */
  public static final Duration TTL = Duration.ofSeconds(10);

  /** The pause between the reads of one client. */
  static final Duration READ_PAUSE = Duration.ofSeconds(5);

  private FleetWorkload() {}
}
