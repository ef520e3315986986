package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import java.util.Collection;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of etcd issue 19557: a promotion that was made on some 3.5 releases is lost in the upgrade
 * to 3.6.
 */
final class LearnerBugs {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);

  /**
   * Matches etcd 3.5.1 to 3.5.19. These versions record a promotion only in the old v2 store,
   * whereas etcd 3.6 reads the members from the v3 store (etcd issue 19557).
   */
  private static final Pattern UPGRADE_LOSES_PROMOTION =
      Pattern.compile("3\\.5\\.([1-9]|1\\d)(\\D.*)?");

  private LearnerBugs() {}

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
                        + " 3.5.20 and 3.5.24). Upgrade all members to 3.5.26 or a later 3.5 release"
                        + " before you upgrade to 3.6",
                    promoted,
                    version));
  }
}
