package dev.rondo.etcd.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.test.WithEtcd;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.web.servlet.client.RestTestClient;

@Slow
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = {
      "server.address=127.0.0.1",
      "spring.main.banner-mode=off",
      "logging.level.root=warn"
    })
@WithEtcd(keys = "config/shop/limits.max-items=5")
@FullRun.BeforeRelease
class ShopApplicationTest {
  @Autowired private Etcd etcd;
  @LocalServerPort private int port;

  @Test
  void acceptsALargeOrderOnceTheLimitIsRaised() {
    var http = RestTestClient.bindToServer().baseUrl("http://127.0.0.1:" + port).build();
    http.put().uri("/orders/17?items=8").exchange().expectStatus().isBadRequest();

    etcd.kv().put("config/shop/limits.max-items", "20");

    await()
        .untilAsserted(
            () -> http.put().uri("/orders/17?items=8").exchange().expectStatus().isNoContent());
    assertThat(etcd.kv().get("orders/17").orElseThrow().value().utf8()).isEqualTo("8");
    http.get().uri("/limits").exchange().expectBody().jsonPath("maxItems").isEqualTo(20);
    http.get().uri("/actuator/health/etcd").exchange().expectStatus().isOk();
  }
}
