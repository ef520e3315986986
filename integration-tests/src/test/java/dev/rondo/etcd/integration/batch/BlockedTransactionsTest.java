package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.front.Nginx;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests batched gets behind a proxy that passes gets on, but blocks or limits transactions. */
@Timeout(120)
class BlockedTransactionsTest {
  @AutoClose private final EtcdCluster cluster = EtcdBackend.ofVersion("3.6.8").cluster().start();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return 403;",
        "return 404;",
        "return 429;",
        "return 503;",
        "return 444;", // resets the stream
        "add_header content-type application/grpc; add_header grpc-status 14; return 204;"
      })
  void theGetsOfABlockedBatchAreSentIndividually(String answer) {
    try (Etcd direct = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      direct.kv().put("key", "value");
    }
    Gathering gathering = new Gathering();
    try (Nginx nginx = Nginx.startBlockingTransactions(cluster, answer);
        Etcd etcd = gathering.connect(Etcd.builder().endpoints(nginx.endpoint()))) {
      var gets = gathering.burst(8, i -> etcd.kv().async().get("key"));

      assertThat(gathering.batches()).hasSizeBetween(1, 2);
      assertThat(gets).allMatch(get -> get.join().orElseThrow().value().utf8().equals("value"));
    }
  }
}
