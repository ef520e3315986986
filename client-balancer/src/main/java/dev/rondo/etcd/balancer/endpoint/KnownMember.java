package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;
import java.util.Optional;

/**
 * A member that the client uses or misses, with a verdict that has lasted for about three seconds.
 * An endpoint whose member is not known stands for that member.
 *
 * @param id empty if the member was never reached, and for a balancer of requests
 * @param name known only with fewer than three endpoints or behind a shared address, if the user
 *     may list the members. It is cut after 63 characters, and has {@code _} in place of all but
 *     letters, digits and {@code -.:/[]}
 * @param address the endpoint; behind a shared address, the URL that the member advertises, if that
 *     is known
 * @param verdict never {@link MemberVerdict#DEFRAGMENTING}, which this client has asked for
 * @param reason the evidence for that verdict, in one line for people. The text may change.
 */
public record KnownMember(
    Optional<MemberId> id,
    Optional<String> name,
    String address,
    MemberVerdict verdict,
    String reason) {
  /**
   * Returns what logs and meters call the member: {@code etcd-1 (8e9e05c52164694d)}, only the ID,
   * or {@code unknown}.
   */
  public String label() {
    String number = id.map(MemberId::toString).orElse("unknown");
    return name.map(known -> known + " (" + number + ")").orElse(number);
  }
}
