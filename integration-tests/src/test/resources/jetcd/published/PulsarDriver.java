import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.coordination.LockManager;
import org.apache.pulsar.metadata.api.extended.CreateOption;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.apache.pulsar.metadata.api.extended.SessionEvent;
import org.apache.pulsar.metadata.coordination.impl.CoordinationServiceImpl;

/** Pulsar's metadata store and its locks, with the default settings. */
public class PulsarDriver extends Driver {
  private static final Optional<Long> NEW = Optional.of(-1L);

  private final AtomicBoolean wasLost = new AtomicBoolean();
  private MetadataStoreExtended store;
  private LockManager<String> locks;
  private String root;

  @Override
  void start(String endpoint, String root) throws Exception {
    this.root = root;
    store = MetadataStoreExtended.create("etcd:" + endpoint, MetadataStoreConfig.builder().build());
    store.registerListener(change -> heard(change.getPath()));
    store.registerSessionListener(
        event -> {
          System.err.println("state: " + event);
          if (event == SessionEvent.SessionLost) {
            wasLost.set(true); // a broker would shut down
          }
        });
    locks = new CoordinationServiceImpl(store).getLockManager(String.class);
    put("/first", EnumSet.of(CreateOption.Ephemeral));
  }

  @Override
  void addCalls(String round, Map<String, Callable<Boolean>> calls) {
    EnumSet<CreateOption> plain = EnumSet.noneOf(CreateOption.class);
    calls.put("get", () -> has("/first"));
    calls.put("put", () -> put("/plain/" + round, plain));
    calls.put("register", () -> put("/nodes/" + round, EnumSet.of(CreateOption.Ephemeral)));
    calls.put("listen", () -> put("/watched/" + round, plain) && hears(root + "/watched/" + round));
    calls.put(
        "lock",
        () -> {
          locks.acquireLock(root + "/lock/" + round, round).get().release().get();
          return true;
        });
    calls.put("keep the session", () -> has("/first") && !wasLost.get());
  }

  private boolean put(String key, EnumSet<CreateOption> options) throws Exception {
    store.put(root + key, key.getBytes(UTF_8), NEW, options).get();
    return has(key);
  }

  private boolean has(String key) throws Exception {
    return Arrays.equals(store.get(root + key).get().orElseThrow().getValue(), key.getBytes(UTF_8));
  }
}
