package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.MemberId;
import java.util.Optional;

/**
 * A member that the client is connected to or is trying to reach, as returned by {@code
 * Connection.members()}. The verdict ignores brief faults, so it is suitable for metrics and
 * alerts. It changes once a new verdict has lasted for about 3 s, or if brief faults keep
 * recurring. If the client does not know which member is at an endpoint, that endpoint is listed as
 * a member without an ID.
 *
 * @param id the member ID; empty if the client has never reached the member, and behind an L7
 *     (gRPC) load balancer
 * @param name the member's name. The client only reads names if it has fewer than three endpoints
 *     or several members share one address, and if the user may list the members. The name is
 *     truncated to 63 characters, and each character other than a letter, a digit or one of {@code
 *     -.:/[]} is replaced with {@code _}
 * @param address the member's endpoint. If several members share that endpoint, as behind a load
 *     balancer, this is the client URL that the member advertises, if that URL is known
 * @param verdict the client's assessment of the member's health. It is never {@link
 *     MemberVerdict#DEFRAGMENTING}, because a defragmentation that this client has requested is not
 *     a fault
 * @param reason a one-line explanation of the verdict. It is meant for people, and its wording may
 *     change
 */
public record KnownMember(
    Optional<MemberId> id,
    Optional<String> name,
    String address,
    MemberVerdict verdict,
    String reason) {
  /**
   * Returns the text that identifies the member in logs and metrics, such as {@code etcd-1
   * (8e9e05c52164694d)}. Returns only the ID if the name is not known, and {@code unknown} if the
   * ID is not known either.
   */
  public String label() {
    String number = id.map(MemberId::toString).orElse("unknown");
    return name.map(known -> known + " (" + number + ")").orElse(number);
  }
}
