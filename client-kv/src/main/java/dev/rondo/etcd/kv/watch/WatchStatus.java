package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.time.Durations;
import java.time.Duration;

/**
 * One of the open watches of a connection, at one moment. For a watch that is active and has
 * nothing to deliver, both counts and the {@link #lag} are zero.
 *
 * @param range the watched keys, with the prefix of the watch's namespace
 * @param state never {@code ENDED} or {@code CLOSED}
 * @param revision see {@link Watch#revision}
 * @param bufferedEvents the changes, or the keys of a resync, that were received but not consumed,
 *     including those that the application is processing
 * @param bufferedBytes the size of their keys and values
 * @param bufferedFor how long ago the oldest batch arrived that is not consumed yet
 * @param inactiveFor how long the watch has not been {@code ACTIVE}, in whichever other states
 * @param staleness see {@link Watch#staleness}
 */
public record WatchStatus(
    KeyRange range,
    WatchState state,
    Revision revision,
    int bufferedEvents,
    long bufferedBytes,
    Duration bufferedFor,
    Duration inactiveFor,
    Duration staleness) {

  /** Creates the status of a watch that is as stale as it {@linkplain #lag lags}. */
  public WatchStatus(
      KeyRange range,
      WatchState state,
      Revision revision,
      int bufferedEvents,
      long bufferedBytes,
      Duration bufferedFor,
      Duration inactiveFor) {
    this(
        range,
        state,
        revision,
        bufferedEvents,
        bufferedBytes,
        bufferedFor,
        inactiveFor,
        Durations.max(bufferedFor, inactiveFor));
  }

  /**
   * Returns the longer of {@link #bufferedFor} and {@link #inactiveFor}. This is the delay that the
   * client can see. It does not include the time that a change spends on the server before an
   * active watch receives it, as when the watch catches up after it has resumed; {@link #staleness}
   * does.
   */
  public Duration lag() {
    return Durations.max(bufferedFor, inactiveFor);
  }

  /** Returns all components except the range, so that the text can be logged. */
  @Override
  public String toString() {
    return "WatchStatus[state=%s, revision=%s, bufferedEvents=%s, bufferedBytes=%s, bufferedFor=%s, inactiveFor=%s, staleness=%s]"
        .formatted(
            state,
            revision,
            bufferedEvents,
            bufferedBytes,
            DurationText.rounded(bufferedFor),
            DurationText.rounded(inactiveFor),
            DurationText.rounded(staleness));
  }
}
