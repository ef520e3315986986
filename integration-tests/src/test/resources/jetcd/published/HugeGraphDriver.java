import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.hugegraph.meta.EtcdMetaDriver;
import org.apache.hugegraph.meta.lock.LockResult;

/** HugeGraph's store for metadata, which deletes a key whose put has failed. */
public class HugeGraphDriver extends Driver {
  private EtcdMetaDriver meta;
  private String root;

  @Override
  void start(String endpoint, String root) {
    this.root = root;
    meta = new EtcdMetaDriver((Object[]) new String[] {endpoint});
    meta.listenPrefix(
        root + "/watched", change -> meta.extractValuesFromResponse(change).forEach(this::heard));
    meta.put(root + "/first", "1");
  }

  @Override
  void addCalls(String round, Map<String, Callable<Boolean>> calls) {
    calls.put("get", () -> meta.get(root + "/first").equals("1"));
    calls.put("scan", () -> meta.scanWithPrefix(root).containsKey(root + "/first"));
    calls.put("put", () -> put("/plain", round));
    calls.put("listen", () -> put("/watched/" + round, round) && hears(round));
    if (round.equals("stalled")) { // an unlock shuts down the executor of all later locks
      calls.put("lock", this::lock);
    }
  }

  private boolean lock() {
    LockResult lock = meta.tryLock(root + "/lock", 30, 30);
    meta.unlock(root + "/lock", lock);
    return lock.lockSuccess();
  }

  private boolean put(String key, String value) {
    meta.put(root + key, value);
    return value.equals(meta.get(root + key));
  }
}
