import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.dolphinscheduler.plugin.registry.etcd.EtcdRegistry;
import org.apache.dolphinscheduler.plugin.registry.etcd.EtcdRegistryProperties;
import org.apache.dolphinscheduler.registry.api.ConnectionState;

/** DolphinScheduler's registry, with its default settings. */
public class DolphinSchedulerDriver extends Driver {
  private final AtomicBoolean wasDisconnected = new AtomicBoolean();
  private EtcdRegistry registry;

  @Override
  void start(String endpoint, String root) {
    EtcdRegistryProperties properties = new EtcdRegistryProperties();
    properties.setEndpoints(endpoint);
    properties.setNamespace(root);
    registry = new EtcdRegistry(properties);
    registry.put("/nodes/first", "1", true);
    registry.addConnectionStateListener(
        state -> {
          System.err.println("state: " + state);
          if (state == ConnectionState.DISCONNECTED) {
            wasDisconnected.set(true); // a server would shut down
          }
        });
    registry.start();
    registry.subscribe("/watched", event -> heard(event.data()));
  }

  @Override
  void addCalls(String round, Map<String, Callable<Boolean>> calls) {
    calls.put("get", () -> registry.get("/nodes/first").equals("1"));
    calls.put("children", () -> registry.children("/nodes").contains("first"));
    calls.put("put", () -> put("/plain/" + round, round, false));
    calls.put("register", () -> put("/nodes/" + round, round, true));
    calls.put("subscribe", () -> put("/watched/" + round, round, false) && hears(round));
    calls.put(
        "lock",
        () -> registry.acquireLock("/lock/" + round) && registry.releaseLock("/lock/" + round));
    calls.put("stay connected", () -> registry.exists("/nodes/first") && !wasDisconnected.get());
  }

  private boolean put(String key, String value, boolean isEphemeral) {
    registry.put(key, value, isEphemeral);
    return registry.get(key).equals(value);
  }
}
