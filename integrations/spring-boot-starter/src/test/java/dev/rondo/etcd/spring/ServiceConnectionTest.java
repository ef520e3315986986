package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testcontainers.EtcdContainer;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.testcontainers.DockerClientFactory;

@Slow
class ServiceConnectionTest {
  private static final String IMAGE = System.getProperty("etcd.image", "");

  @Test
  void theClientConnectsToTheContainer() {
    if (IMAGE.isBlank() || !DockerClientFactory.instance().isDockerAvailable()) {
      throw new MissingPrerequisite("a container engine (Debian: docker.io) and -Detcd.image");
    }

    try (Shop shop = Shop.start(Shop.on(List.of()).sources(Containers.class))) {
      shop.etcd().kv().put("orders/17", "paid");

      assertThat(shop.etcd().connection().endpoints())
          .map(status -> status.endpoint().toString())
          .containsExactly(shop.context().getBean(EtcdContainer.class).endpoint());
    }
  }

  @ImportAutoConfiguration(ServiceConnectionAutoConfiguration.class)
  static class Containers {
    @Bean
    @ServiceConnection
    EtcdContainer etcdContainer() {
      return new EtcdContainer(IMAGE);
    }
  }
}
