package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;

/**
 * A snapshot of the status of one open watch, as listed by {@code KvClient.watches()}. If the watch
 * is active and has nothing to deliver, {@code bufferedEvents}, {@code bufferedBytes} and {@link
 * #lag} are zero.
 *
 * @param range the watched keys, including the prefix of the watch's namespace
 * @param state the state of the watch, which is never {@code ENDED} or {@code CLOSED}
 * @param revision the revision up to which all changes have been consumed; see {@link
 *     Watch#revision}
 * @param bufferedEvents the number of changes, and of keys in {@link WatchEvent.Resynced} pages,
 *     that the client has received but the application has not consumed yet. This includes the
 *     batch that the application is processing
 * @param bufferedBytes the total size of the keys and values of those events
 * @param bufferedFor how long ago the oldest unconsumed batch arrived
 * @param inactiveFor how long the watch has been in states other than {@code ACTIVE} without
 *     interruption; zero if it is active
 * @param staleness how far out of date the watch may be; see {@link Watch#staleness}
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

  /**
   * Returns the longer of {@link #bufferedFor} and {@link #inactiveFor}, which is the delay that
   * the client can observe directly. It does not include the time that a change spends on the
   * server before an active watch receives it, for example while the watch is catching up after a
   * disconnect. {@link #staleness} includes that time.
   */
  public Duration lag() {
    return Durations.max(bufferedFor, inactiveFor);
  }

  /**
   * Returns a description of this status. It leaves out the key range, so that it is safe to log.
   */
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
