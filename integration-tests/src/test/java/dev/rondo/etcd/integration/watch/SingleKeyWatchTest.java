package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the forms of {@code watch} that take one key. Each test has a namespace of its own. */
@Timeout(60)
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class SingleKeyWatchTest {
  private static final String KEY = "mode";
  private static final Bytes KEY_BYTES = Bytes.utf8(KEY);

  private final KvClient kv;
  private final List<Watch> watches = new ArrayList<>();
  private final List<RecordedEvents> listeners = new ArrayList<>();

  SingleKeyWatchTest(SingleMember member) {
    this.kv = member.kv().namespace(member.newPrefix());
  }

  @AfterEach
  void closeWatches() {
    watches.forEach(Watch::close);
  }

  @Test
  void deliversTheLaterChangesOfThatKeyOnly() {
    kv.put(KEY, "before");
    open(listener -> kv.watch(KEY, listener));
    open(listener -> kv.watch(KEY_BYTES, listener));
    open(listener -> kv.async().watch(KEY, listener).join());
    open(listener -> kv.async().watch(KEY_BYTES, listener).join());

    kv.put(KEY + "/longer", "other");
    kv.put(KEY, "after");
    kv.delete(KEY);

    assertThatEachWatchDelivers("mode=after", "-mode");
  }

  @Test
  void appliesTheOptions() {
    Revision start = kv.put(KEY, "before").header().revision();
    kv.put(KEY + "/longer", "other");
    kv.put(KEY, "after");
    Consumer<WatchOptions> replay = watch -> watch.startRevision(start);

    open(listener -> kv.watch(KEY, replay, listener));
    open(listener -> kv.watch(KEY_BYTES, replay, listener));
    open(listener -> kv.async().watch(KEY, replay, listener).join());
    open(listener -> kv.async().watch(KEY_BYTES, replay, listener).join());

    assertThatEachWatchDelivers("mode=before", "mode=after");
  }

  @Test
  void rejectsAnEmptyKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> open(listener -> kv.watch("", listener)))
        .withMessageContaining("a key must not be empty");
  }

  private void open(Function<WatchListener, Watch> watch) {
    RecordedEvents listener = new RecordedEvents();
    watches.add(watch.apply(listener));
    listeners.add(listener);
  }

  private void assertThatEachWatchDelivers(String... changes) {
    for (RecordedEvents listener : listeners) {
      listener.awaitChanges(changes.length);
      assertThat(listener.told()).containsExactly(changes);
    }
  }
}
