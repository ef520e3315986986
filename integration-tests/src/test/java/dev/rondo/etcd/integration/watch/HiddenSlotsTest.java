package dev.rondo.etcd.integration.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.SystemProperty;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests watches and caches of a folder that has the slots, as a role for one prefix demands. */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class HiddenSlotsTest {

  @Parameter SingleMember member;

  private final RecordedEvents heard = new RecordedEvents();
  private String folder;
  @AutoClose private Etcd etcd;
  private KvClient plain;
  private KvClient once;

  @BeforeEach
  void connect() {
    folder = member.newPrefix();
    etcd =
        Etcd.builder()
            .endpoints(member.cluster().endpoints())
            .slotPrefix(folder + "slots/")
            .build();
    plain = etcd.kv().namespace(folder);
    once = plain.with(call -> call.exactlyOnce(true));
  }

  /** Makes a write that changes a slot only, and returns its revision. */
  private Revision changeASlot() {
    once.delete("missing");
    return plain.getWithHeader("missing").header().revision();
  }

  @Test
  void aListenersExactlyOnceWritesDoNotRetriggerItForever() {
    List<Revision> repairs = new CopyOnWriteArrayList<>();
    Watch watch =
        once.watch(
            KeyRange.all(),
            options -> options.progressNotify(),
            batch -> {
              heard.onBatch(batch);
              repairs.add(once.putIfAbsent("config", "default").header().revision());
            });

    plain.put("other", "value");

    await().until(() -> repairs.size() >= 2 && watch.revision().compareTo(repairs.get(1)) >= 0);
    assertThat(heard.told()).containsExactly("other=value", "config=default");
    assertThat(heard.batches).hasSize(2);
  }

  @Test
  void aCacheReachesTheRevisionOfASlotWithoutCallingItsListener() {
    once.put("a", "1");
    KeyCache cache = etcd.kv().cache(KeyRange.prefix(folder));
    AtomicInteger calls = new AtomicInteger();
    cache.onChange(batch -> calls.incrementAndGet());

    Revision ofSlot = changeASlot();
    await().until(() -> cache.revision().equals(ofSlot));
    once.put("z", "2");

    await().until(() -> calls.get() > 0 && cache.get(folder + "z").isPresent());
    assertThat(calls).hasValue(1);
    assertThat(keys(cache)).containsExactly(folder + "a", folder + "z");
  }

  @Test
  void aQuietCacheReachesARevisionOutsideItsRange() {
    once.put("a", "1");
    once.put("z", "2");
    KeyCache cache = plain.cache(KeyRange.all(), options -> options.maxKeys(2));

    Revision elsewhere = member.kv().put("elsewhere", "").header().revision();

    assertThat(cache.awaitRevision(elsewhere).map()).hasSize(2);
  }

  @Test
  void pagedSnapshotsNeitherIncludeNorCountSlots() {
    for (String key : List.of("a", "b", "c", "slots/1", "slots/2", "slots/3", "y", "z")) {
      member.kv().put(folder + key, "");
    }

    for (int pageSize = 1; pageSize <= 8; pageSize++) {
      assertThatContentsAre(KeyRange.all(), pageSize, "a", "b", "c", "y", "z");
      assertThatContentsAre(KeyRange.interval("b", "slots/3"), pageSize, "b", "c");
      assertThatContentsAre(KeyRange.from("slots/2"), pageSize, "y", "z");
      assertThatContentsAre(KeyRange.interval("d", "x"), pageSize);
    }
  }

  @Test
  void aSnapshotThatIsReadInSectionsSkipsTheSlotsBetweenThem() {
    Map<String, String> keys = new TreeMap<>();
    IntStream.range(0, 8_000).forEach(i -> keys.put((i % 2 == 0 ? "a/" : "z/") + i, ""));
    plain.putAll(keys);
    IntStream.range(0, 3).forEach(i -> member.kv().put(folder + "slots/" + i, ""));

    assertThatContentsAre(KeyRange.all(), 1_000, keys.keySet().toArray(String[]::new));
  }

  private void assertThatContentsAre(KeyRange range, int pageSize, String... keys) {
    RecordedEvents pages = new RecordedEvents();
    plain.watch(range, options -> options.currentFirst().bufferEvents(pageSize), pages).close();

    int delivered = 0;
    for (WatchEvent event : pages.events()) {
      WatchEvent.Resynced page = (WatchEvent.Resynced) event;
      assertThat(page.kvs().stream().map(kv -> kv.key().utf8()))
          .containsExactlyElementsOf(
              List.of(keys).subList(delivered, keys.length - (int) page.remaining()));
      delivered += page.kvs().size();
    }
    assertThat(delivered).isEqualTo(keys.length);
    assertThat(pages.events()).filteredOn(e -> ((WatchEvent.Resynced) e).isLast()).hasSize(1);
  }

  @Test
  void aRangeInsideTheSlotPrefixHasTheSlots() {
    changeASlot();
    plain.watch(KeyRange.prefix("slots/"), heard);
    KeyCache cache = plain.namespace("slots/").cache(KeyRange.all());

    changeASlot();

    heard.awaitChanges(1);
    assertThat(keys(cache)).isNotEmpty();
  }

  @Test
  void aNamespaceKeepsNamesThatLookLikeTheSlotPrefix() {
    KvClient nested = plain.namespace("nested/");
    nested.put(folder + "slots/mine", "");

    assertThat(keys(nested.cache(KeyRange.all()))).containsExactly(folder + "slots/mine");
  }

  @Test
  void jetcdsWatchesLeaveOutTheSlots() {
    List<String> keys = new CopyOnWriteArrayList<>();
    try (var prefix = SystemProperty.set("rondo.jetcd.slotPrefix", folder + "slots/");
        Client jetcd =
            Client.builder()
                .endpoints(member.cluster().endpoints().toArray(String[]::new))
                .build()) {
      jetcd
          .getWatchClient()
          .watch(
              ByteSequence.from(folder, UTF_8),
              WatchOption.builder().isPrefix(true).withRevision(changeASlot().value()).build(),
              response ->
                  keys.add(
                      response.getEvents().stream()
                          .map(event -> event.getKeyValue().getKey().toString(UTF_8))
                          .toList()
                          .toString()));

      once.put("a", "1");

      await().until(() -> !keys.isEmpty());
      assertThat(keys).containsExactly("[" + folder + "a]");
    }
  }

  private static List<String> keys(KeyCache cache) {
    return cache.snapshot().map().keySet().stream().map(Bytes::utf8).toList();
  }
}
