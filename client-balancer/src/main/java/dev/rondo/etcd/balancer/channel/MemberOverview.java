package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.channel.MemberLog.Others;
import dev.rondo.etcd.balancer.connect.EndpointConnector;
import dev.rondo.etcd.balancer.connect.MemberSearch;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the debounced verdict of each member that the client is connected to or is trying to
 * reach. It logs changes, and publishes the list that {@code Connection.members()} returns.
 *
 * <p>It takes samples only while a verdict or a log line is pending. Runs in gRPC's synchronization
 * context.
 */
public final class MemberOverview {

  private final ContextTimers timers;
  private final Supplier<Collection<EndpointConnector>> connectors;
  private final MemberSearch search;
  private final Runnable recheck;
  private final Consumer<List<KnownMember>> onUpdate;
  private Map<String, TrackedMember> members = Map.of(); // by MemberSample.key()
  private int outageSamples; // remaining samples that still count as part of an outage
  private @Nullable Timer timer;
  private boolean isStopped;

  /**
   * Creates an empty overview.
   *
   * @param recheck makes the health monitor judge the members again
   * @param onUpdate receives the members with their debounced verdicts
   */
  MemberOverview(
      ContextTimers timers,
      Supplier<Collection<EndpointConnector>> connectors,
      MemberSearch search,
      Runnable recheck,
      Consumer<List<KnownMember>> onUpdate) {
    this.timers = timers;
    this.connectors = connectors;
    this.search = search;
    this.recheck = recheck;
    this.onUpdate = onUpdate;
  }

  /** Updates the overview after the connections, a verdict or the member list have changed. */
  public void update() {
    if (!isStopped) {
      refresh();
      publish();
      sampleLater();
    }
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }

  private void sampleLater() {
    if (timer == null) {
      timer = timers.schedule(this::sample, DebouncedVerdict.INTERVAL);
    }
  }

  private void sample() {
    timer = null;
    refresh();
    boolean isConnected = connectors.get().stream().anyMatch(EndpointConnector::isConnected);
    outageSamples = isConnected ? Math.max(0, outageSamples - 1) : DebouncedVerdict.SAMPLES;
    Others others = others();
    for (TrackedMember member : members.values()) {
      DebouncedVerdict verdict = member.verdict();
      verdict.count();
      if (member.log().update(others)
          || !verdict.isSettled()
          || (isConnected && others == Others.OUTAGE)) {
        sampleLater();
      }
      if (verdict.latest().verdict() == MemberVerdict.BEHIND && !verdict.isFaulty()) {
        recheck.run(); // an idle client would otherwise keep this verdict after a brief stall
      }
    }
    publish();
  }

  private Others others() {
    if (outageSamples > 0) {
      return Others.OUTAGE;
    }
    return verdicts().anyMatch(verdict -> verdict.latest().isHealthy())
        ? Others.SOME_HEALTHY
        : Others.NONE_HEALTHY;
  }

  private void refresh() {
    Map<String, MemberSample> samples =
        MemberSampler.sample(connectors.get(), search, List.copyOf(members.values()));
    Map<String, TrackedMember> before = members;
    List<TrackedMember> gone = new ArrayList<>(before.values());
    gone.removeIf(member -> samples.containsKey(member.latest().key()));
    members = new LinkedHashMap<>();
    for (MemberSample sample : samples.values()) {
      TrackedMember member =
          Optional.ofNullable(before.get(sample.key()))
              .or(
                  () ->
                      gone.stream()
                          .filter(former -> sample.mayContinue(former.latest()))
                          .findFirst())
              .orElseGet(() -> TrackedMember.of(sample, timers.scheduler()));
      gone.remove(member);
      member.verdict().update(sample);
      members.put(sample.key(), member);
    }
    gone.forEach(member -> member.log().removed());
  }

  private void publish() {
    onUpdate.accept(
        verdicts()
            .map(verdict -> verdict.lasting().member())
            .sorted(Comparator.comparing(KnownMember::address).thenComparing(KnownMember::label))
            .toList());
  }

  private Stream<DebouncedVerdict> verdicts() {
    return members.values().stream().map(TrackedMember::verdict);
  }
}
