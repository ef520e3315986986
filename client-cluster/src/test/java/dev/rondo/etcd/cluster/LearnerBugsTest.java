package dev.rondo.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.cluster.internal.MemberUpdates;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LearnerBugsTest {
  private static final String FIXED = "3.7.0";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @ParameterizedTest
  @CsvSource({
    "3.4.0, true, false",
    "3.4.45, true, false",
    "3.5.0, true, false",
    "3.5.1, true, true",
    "3.5.16-vendor.2, true, true",
    "3.5.19, true, true",
    "3.5.20, true, false",
    "3.5.30, true, false",
    "3.5.31, false, false",
    "3.5.100, false, false",
    "3.6.0, true, false",
    "3.6.11, true, false",
    "3.6.12, false, false",
    "3.7.0, false, false",
    "4.5.1, false, false",
    "'', false, false"
  })
  void detectsALearnerBugIfAnyMemberRunsAnAffectedVersion(
      String version, boolean hidesLearners, boolean losesPromotions) {
    List<String> versions = List.of(FIXED, version);

    LearnerBugs.warnIfUpgradeLosesPromotion(MemberId.of(1), versions);

    assertThat(MemberUpdates.mayHideLearner(versions)).isEqualTo(hidesLearners);
    assertThat(log.text().contains("etcd issue 19557")).isEqualTo(losesPromotions);
  }
}
