package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the upload allowance, which is the time that large requests may take to reach the member.
 */
class UploadsTest {
  private static final int MEGABYTE = 1_000_000;

  private final FakeTime time = new FakeTime();
  private final Uploads uploads = new Uploads(time::nanoTime);

  @Test
  void initiallyAllowsThreeTimesTheTransferTimeAtOneMegabitPerSecond() {
    assertThat(allowanceFor(1, MEGABYTE)).hasSeconds(24);
  }

  @Test
  void oneFastUploadLowersTheAllowance() {
    answer(1, MEGABYTE, Duration.ofMillis(50));

    assertThat(allowanceFor(1, MEGABYTE)).hasMillis(150);
  }

  @Test
  void theFirstResponseAlsoLowersTheAllowanceOfUploadsInFlight() {
    Uploads.Upload second = uploads.start(MEGABYTE);

    answer(1, MEGABYTE, Duration.ofMillis(50));

    assertThat(Duration.ofNanos(uploads.allowance())).hasMillis(150);
    second.end(/* isAnswered= */ false);
    assertThat(uploads.allowance()).isZero();
  }

  @Test
  void oneSlowUploadRaisesTheAllowance() {
    answer(10, MEGABYTE, Duration.ofMillis(50));
    answer(1, MEGABYTE, Duration.ofSeconds(4));

    assertThat(allowanceFor(1, MEGABYTE)).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(12));
  }

  @Test
  void concurrentUploadsAreAllowedThreeTimesTheirUsualDuration() {
    answer(500, 20_000, Duration.ofMillis(100));

    assertThat(allowanceFor(500, 20_000)).hasMillis(300);
  }

  @Test
  void aSmallUploadDoesNotChangeTheAllowanceOfMuchLargerUploads() {
    answer(1, 20_000, Duration.ofMillis(1));

    assertThat(allowanceFor(1, MEGABYTE)).hasSeconds(24);
  }

  @Test
  void aStalledUploadDoesNotRaiseTheAllowanceAboveItsInitialValue() {
    answer(1, MEGABYTE, Duration.ofMinutes(5));

    assertThat(allowanceFor(1, MEGABYTE)).hasSeconds(24);
  }

  @Test
  void theAllowanceIsCappedAtAMinuteUnderHeavyLoad() {
    assertThat(allowanceFor(10_000, MEGABYTE)).hasMinutes(1);
  }

  @Test
  void anAbandonedUploadDoesNotAffectTheAllowance() {
    Uploads.Upload upload = uploads.start(MEGABYTE);

    upload.end(/* isAnswered= */ false);
    upload.end(/* isAnswered= */ true);

    assertThat(allowanceFor(1, MEGABYTE)).hasSeconds(24);
  }

  @Test
  void aRequestHasArrivedOnceALaterOneOfAtLeastItsSizeIsAnswered() {
    long sentAt = time.nanoTime();
    Uploads.Upload upload = uploads.start(MEGABYTE);
    answer(1, MEGABYTE, Duration.ofMillis(50));
    assertThat(uploads.hasArrived(sentAt, null)).as("one of the same time").isFalse();

    answer(1, 20_000, Duration.ofMillis(1));
    assertThat(uploads.hasArrived(sentAt, null)).isTrue();
    assertThat(uploads.hasArrived(sentAt, upload)).isFalse();

    answer(1, MEGABYTE, Duration.ofMillis(50));
    assertThat(uploads.hasArrived(sentAt, upload)).isTrue();
  }

  private void answer(int requests, int bytes, Duration after) {
    List<Uploads.Upload> sent = start(requests, bytes);
    time.advance(after);
    sent.forEach(upload -> upload.end(/* isAnswered= */ true));
  }

  private Duration allowanceFor(int requests, int bytes) {
    start(requests, bytes);
    return Duration.ofNanos(uploads.allowance());
  }

  private List<Uploads.Upload> start(int requests, int bytes) {
    return Stream.generate(() -> uploads.start(bytes)).limit(requests).toList();
  }
}
