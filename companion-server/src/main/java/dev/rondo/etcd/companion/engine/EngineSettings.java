package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.wire.Member;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The identity and the settings of one member.
 *
 * @param memberId the member's id, both in etcd's API and in the consensus
 * @param incarnation a number that is greater at each start of the member
 * @param name the name that the member publishes after its start, together with {@code clientUrls}
 * @param founders the initial members of the cluster, the same for each member at any time. A
 *     member that joins later learns of the others from the log.
 * @param contacts ids of members to ping even if the member table does not list them yet
 * @param electionTimeout the election timeout, on which other timeouts depend
 * @param quota the maximum size of this member's store in bytes, beyond which it raises an alarm
 * @param strictReconfiguration whether to refuse membership changes that could cost the quorum
 * @param tokenTtl how long the token of a login lasts after its last use
 * @param hasNewerAuthRules whether callers are checked as in etcd 3.7, and not as in 3.5.16
 */
public record EngineSettings(
    long clusterId,
    long memberId,
    long incarnation,
    String name,
    List<String> clientUrls,
    List<Member> founders,
    Set<Long> contacts,
    Duration electionTimeout,
    long quota,
    boolean strictReconfiguration,
    RequestLimits limits,
    Duration tokenTtl,
    boolean hasNewerAuthRules) {
  /** The default quota of etcd, 2 GiB. */
  public static final long DEFAULT_QUOTA = 2L << 30;

  /** The default lifetime of a token in etcd. */
  public static final Duration DEFAULT_TOKEN_TTL = Duration.ofMinutes(5);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  public EngineSettings {
    clientUrls = List.copyOf(clientUrls);
    founders = List.copyOf(founders);
    contacts = Set.copyOf(contacts);
  }

  /** Creates settings with etcd's defaults. */
  public EngineSettings(
      long clusterId,
      long memberId,
      long incarnation,
      String name,
      List<String> clientUrls,
      List<Member> founders,
      Set<Long> contacts,
      Duration electionTimeout) {
    this(
        clusterId,
        memberId,
        incarnation,
        name,
        clientUrls,
        founders,
        contacts,
        electionTimeout,
        DEFAULT_QUOTA,
        true,
        RequestLimits.DEFAULT,
        DEFAULT_TOKEN_TTL,
        false);
  }

  /** Returns the timeout of requests: five seconds and two election timeouts. */
  Duration requestTimeout() {
    return REQUEST_TIMEOUT.plus(electionTimeout.multipliedBy(2));
  }
}
