import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.shardingsphere.mode.repository.cluster.ClusterPersistRepositoryConfiguration;
import org.apache.shardingsphere.mode.repository.cluster.etcd.EtcdRepository;

/** ShardingSphere's repository for its cluster mode. */
public class ShardingSphereDriver extends Driver {
  private final EtcdRepository repository = new EtcdRepository();

  @Override
  void start(String endpoint, String root) {
    repository.init(
        new ClusterPersistRepositoryConfiguration("etcd", root, endpoint, new Properties()));
    repository.watch("/watched", event -> heard(event.getValue()));
    repository.persistEphemeral("/nodes/first", "1");
  }

  @Override
  void addCalls(String round, Map<String, Callable<Boolean>> calls) {
    calls.put("get", () -> repository.getDirectly("/nodes/first").equals("1"));
    calls.put("children", () -> repository.getChildrenKeys("/nodes").contains("first"));
    calls.put(
        "register",
        () -> {
          repository.persistEphemeral("/nodes/" + round, round);
          return repository.getDirectly("/nodes/" + round).equals(round);
        });
    calls.put(
        "watch",
        () -> {
          repository.persist("/watched/" + round, round);
          return hears(round);
        });
  }
}
