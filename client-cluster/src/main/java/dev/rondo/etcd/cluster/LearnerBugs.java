package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects two etcd bugs that affect learners, and logs warnings about them.
 *
 * <ul>
 *   <li>etcd issue 21694: after a learner's peer URLs have been updated, etcd lists the learner as
 *       a voter, although it does not vote. This package calls such a member a <em>hidden
 *       learner</em>.
 *   <li>etcd issue 19557: a promotion that was made on some 3.5 releases is lost in the upgrade to
 *       3.6.
 * </ul>
 */
final class LearnerBugs {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);

  /**
   * Matches the etcd versions that list a learner as a voter once its peer URLs have been updated,
   * although Raft still treats it as a learner (etcd issue 21694): all of 3.4, 3.5 before 3.5.31,
   * and 3.6 before 3.6.12.
   */
  private static final Pattern UPDATE_HIDES_LEARNER =
      Pattern.compile("3\\.(4\\.\\d+|5\\.([12]?\\d|30)|6\\.(\\d|1[01]))(\\D.*)?");

  /**
   * Matches etcd 3.5.1 to 3.5.19. These versions record a promotion only in the old v2 store,
   * whereas etcd 3.6 reads the members from the v3 store (etcd issue 19557).
   */
  private static final Pattern UPGRADE_LOSES_PROMOTION =
      Pattern.compile("3\\.5\\.([1-9]|1\\d)(\\D.*)?");

  private LearnerBugs() {}

  /** Returns whether any of these etcd versions can wrongly list a learner as a voter. */
  static boolean mayHideLearner(Collection<String> versions) {
    return versions.stream().anyMatch(UPDATE_HIDES_LEARNER.asMatchPredicate());
  }

  /**
   * Logs a warning if the member {@code updated} was listed as a learner before the update of its
   * peer URLs, and is listed as a voter afterwards.
   */
  static void warnIfHidden(MemberId updated, List<Member> before, List<Member> after) {
    if (before.stream().anyMatch(member -> member.id().equals(updated) && member.isLearner())
        && after.stream().anyMatch(member -> member.id().equals(updated) && !member.isLearner())) {
      log.warn(
          "after the update, etcd lists the learner {} as a voting member, but the member does not"
              + " vote and can no longer be promoted (etcd issue 21694, fixed in 3.5.31 and 3.6.12)."
              + " Remove the member, and add it again with its new peer URLs",
          updated);
    }
  }

  /**
   * Logs a warning that the client could not verify that {@code member} really votes, although etcd
   * lists it as a voter.
   */
  static void warnOfUnconfirmedVote(Member member) {
    log.warn(
        "cannot confirm that {} votes, because that member or the leader does not respond. If the"
            + " member's peer URLs were updated while it was a learner, this etcd version lists it"
            + " as a voting member although it does not vote (etcd issue 21694). To confirm the"
            + " vote, repeat the call when both respond",
        member.name());
  }

  /**
   * Logs a warning if any of these etcd versions would lose the promotion in a direct upgrade to
   * 3.6.
   */
  static void warnIfUpgradeLosesPromotion(MemberId promoted, Collection<String> versions) {
    versions.stream()
        .filter(UPGRADE_LOSES_PROMOTION.asMatchPredicate())
        .findFirst()
        .ifPresent(
            version ->
                log.warn(
                    "member {} was promoted, but etcd {} does not store promotions where 3.6 reads"
                        + " them. After a direct upgrade to 3.6, promoted members are listed as"
                        + " learners again, and etcd may fail to start (etcd issue 19557, fixed in"
                        + " 3.5.20 and 3.5.24). Upgrade all members to 3.5.24 or a later 3.5 release"
                        + " before you upgrade to 3.6",
                    promoted,
                    version));
  }
}
