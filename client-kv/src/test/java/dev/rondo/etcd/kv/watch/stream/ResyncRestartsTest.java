package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests reads of a range whose revision etcd compacts before the second page, again and again. */
class ResyncRestartsTest {
  private static final String WARNING = "is stale: etcd compacted its history during each of 2";

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final WatchFixture given = new WatchFixture();
  private final WatchFixture.RecordingWatchListener heard =
      new WatchFixture.RecordingWatchListener();
  private int compactions;

  @BeforeEach
  void putTwoPagesOfKeys() {
    given.store.put(IntStream.range(0, 150).mapToObj("key%03d"::formatted).toArray(String[]::new));
  }

  private void compactBeforeSecondPages(int times) {
    given.server.beforeRead =
        read -> {
          if (read.getRevision() > 0 && !read.getCountOnly() && compactions < times) {
            compactions++;
            compact();
          }
        };
  }

  private void compact() {
    given.store.skip(2);
    given.store.compact(given.store.revision());
  }

  private void pass(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 100) {
      given.server.pump();
      given.advance(ofMillis(100));
    }
  }

  private void missChanges() {
    given.server.down.addAll(List.of(FakeWatchServer.A, FakeWatchServer.B, FakeWatchServer.C));
    pass(ofMillis(100));
    compact();
    given.server.down.clear();
  }

  private long warnings() {
    return log.text().lines().filter(line -> line.contains(WARNING)).count();
  }

  @Test
  void oneRestartIsSilent() {
    compactBeforeSecondPages(1);

    var watch = given.start(heard, options -> options.currentFirst());
    pass(ofMillis(200));

    assertThat(watch.join().state()).isEqualTo(WatchState.ACTIVE);
    assertThat(warnings()).isZero();
  }

  @Test
  void anApplicationsWatchWarnsOnceAndEndsWithAdviceAfterThreeRestarts() {
    Watch watch = given.watch(heard, options -> options.resyncWhenCompacted());
    compactBeforeSecondPages(Integer.MAX_VALUE);

    missChanges();
    pass(ofMinutes(1));

    assertThat(heard.notices(WatchEvent.Resynced.class))
        .hasSize(4)
        .allMatch(page -> page.isFirst());
    assertThat(warnings()).isOne();
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(heard.ends)
        .singleElement()
        .isInstanceOfSatisfying(
            WatchEnd.Refused.class,
            end -> {
              assertThat(end.failure().code()).isEqualTo(Code.COMPACTED);
              assertThat(end.failure()).hasMessageContaining("Let etcd keep more history");
            });
  }

  @Test
  void aCacheThatNeverFinishesItsFirstLoadFailsToOpen() {
    compactBeforeSecondPages(Integer.MAX_VALUE);

    var cache = given.kv.cache(KeyRange.all());
    pass(ofMinutes(1));

    assertThat(WatchFixture.exception(cache).code()).isEqualTo(Code.COMPACTED);
  }

  @Test
  void anOpenCacheIsStaleAndBacksOffUntilAReloadSucceeds() {
    var opening = given.kv.cache(KeyRange.all());
    given.run();
    KeyCache cache = opening.join();
    List<CacheState> states = new ArrayList<>();
    cache.onStateChange(states::add);
    compactBeforeSecondPages(10);

    missChanges();
    pass(ofMinutes(1));

    assertThat(compactions).isBetween(5, 8);
    assertThat(cache.state()).isEqualTo(CacheState.STALE);
    assertThat(cache.lastFailure().orElseThrow().code()).isEqualTo(Code.COMPACTED);
    assertThat(cache.snapshot().map()).hasSize(150);

    pass(ofMinutes(5));

    assertThat(states).endsWith(CacheState.RELOADING, CacheState.STALE, CacheState.ACTIVE);
    assertThat(cache.lastFailure()).isEmpty();
    assertThat(warnings()).isOne();
  }

  @Test
  void theWatchOfALockKeepsTrying() {
    given.server.settings(given.server.settings().with(call -> call.unmergedWatches()));
    Watch watch = given.watch(heard, options -> options.resyncWhenCompacted());
    compactBeforeSecondPages(6);

    missChanges();
    pass(ofMinutes(2));

    assertThat(compactions).isEqualTo(6);
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(warnings()).isOne();
  }
}
