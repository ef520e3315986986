package dev.rondo.etcd.benchmarks.ibm;

import com.google.protobuf.ByteString;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.kv.KvClient;
import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.LoadClient;
import dev.rondo.etcd.benchmarks.load.LoadWorker;
import java.net.URI;
import java.util.List;

/** IBM's etcd-java with all endpoints and its default settings. It chooses one of the members. */
public final class IbmUnderLoad implements LoadClient {
  private final KvClient kv;

  private IbmUnderLoad(List<String> endpoints) {
    List<String> addresses =
        endpoints.stream().map(endpoint -> URI.create(endpoint).getAuthority()).toList();
    kv = EtcdClient.forEndpoints(addresses).withPlainText().build().getKvClient();
  }

  public static void main(String[] arguments) {
    LoadWorker.serve(arguments, IbmUnderLoad::new);
  }

  @Override
  public Target target(byte[] key, byte[] value) {
    return new IbmTarget(kv, key, value);
  }

  @Override
  public long onlyMember() {
    return kv.get(ByteString.copyFromUtf8("any")).sync().getHeader().getMemberId();
  }
}
