package dev.rondo.etcd.testcontainers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Slow;
import org.junit.jupiter.api.Test;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

@Slow
@NeedsEngine
@Testcontainers
class OrdersTest {
  private static final String IMAGE = TestImage.name();

  @Container static final EtcdContainer server = new EtcdContainer(IMAGE);

  @Test
  void storesAnOrder() {
    try (Etcd etcd = Etcd.builder().endpoints(server.endpoint()).build()) {
      etcd.kv().put("orders/17", "paid");

      assertEquals("paid", etcd.kv().get("orders/17").orElseThrow().value().utf8());
    }
  }
}
