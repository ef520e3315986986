package dev.rondo.etcd.spring;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** A companion for a test class, which is empty before each test, and the client of an operator. */
public final class SharedStore implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
  private CompanionCluster cluster;
  private Etcd operator;

  @Override
  public void beforeAll(ExtensionContext context) {
    cluster = CompanionCluster.builder().timings(Timings.FAST).start();
    operator = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    kv().delete(KeyRange.all());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    operator.close();
    cluster.close();
  }

  public CompanionCluster cluster() {
    return cluster;
  }

  public List<String> endpoints() {
    return cluster.endpoints();
  }

  public KvClient kv() {
    return operator.kv();
  }

  /** Puts a key below {@code config/}, and returns the revision. */
  public long put(String key, Object value) {
    return kv().put("config/" + key, value.toString()).header().revision().value();
  }

  /** Sets both limits in one transaction, in different folders. */
  void putMinAndMax(int both) {
    kv().txn(
            Txn.of(
                Op.put("config/application/limits.min", "" + both),
                Op.put("config/shop/limits.max", "" + both)));
  }

  public TcpProxy newProxy() {
    URI member = URI.create(endpoints().get(0));
    return TcpProxy.to(member.getHost(), member.getPort());
  }

  public SpringApplicationBuilder shop(String... properties) {
    return Shop.importing(endpoints(), properties);
  }
}
