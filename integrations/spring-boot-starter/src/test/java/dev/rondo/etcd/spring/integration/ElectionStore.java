package dev.rondo.etcd.spring.integration;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLockAutoConfiguration;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;

/** A cluster of one member, the client of an operator, and what a test has opened on it. */
final class ElectionStore implements AutoCloseable {
  static final String ROLE = "reports";

  private final List<Runnable> closings = new ArrayList<>(); // the newest first
  final String endpoint;
  final Etcd operator;

  private ElectionStore(List<String> endpoints, Runnable stop) {
    closings.add(stop);
    this.endpoint = endpoints.get(0);
    this.operator = connect();
  }

  static ElectionStore companion() {
    CompanionCluster cluster = CompanionCluster.builder().timings(Timings.FAST).start();
    return new ElectionStore(cluster.endpoints(), cluster::close);
  }

  static ElectionStore on(EtcdBackend backend) {
    EtcdCluster cluster = backend.cluster().members(1).start();
    return new ElectionStore(cluster.endpoints(), cluster::close);
  }

  ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(EtcdAutoConfiguration.class, EtcdLockAutoConfiguration.class))
        .withPropertyValues("rondo.etcd.endpoints=" + endpoint);
  }

  Etcd connect() {
    return connect(endpoint);
  }

  Etcd connect(String address) {
    Etcd etcd = Etcd.builder().endpoints(address).build();
    closings.add(0, etcd::close);
    return etcd;
  }

  TcpProxy newProxy() {
    URI member = URI.create(endpoint);
    TcpProxy proxy = TcpProxy.to(member.getHost(), member.getPort());
    closings.add(0, proxy::close);
    return proxy;
  }

  <T extends SmartLifecycle> T start(T initiator) {
    closings.add(0, initiator::stop);
    initiator.start();
    return initiator;
  }

  List<KeyValue> keys(String prefix) {
    return operator.kv().get(KeyRange.prefix(prefix)).kvs();
  }

  void awaitCandidates(int count) {
    await().until(() -> keys(ROLE + "/").size() == count);
  }

  KeyValue leader() {
    return operator.coordination().election(ROLE).leader().orElseThrow();
  }

  @Override
  public void close() {
    Closing.all(closings);
  }
}
