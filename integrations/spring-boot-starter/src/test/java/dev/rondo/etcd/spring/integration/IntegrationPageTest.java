package dev.rondo.etcd.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.EventDrivenConsumer;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;

/** Runs the snippets of the page in an application with Spring Integration. */
@Slow
class IntegrationPageTest {
  @Test
  void theSnippetsOfThePageArePartOfThisTest() throws IOException {
    var page = new ManualPage(Path.of("../../docs/integrations/spring-integration.md"));
    Path source = Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java");

    assertThat(Files.readString(source))
        .containsIgnoringWhitespaces(page.blocks("java").toArray(String[]::new));
  }

  @Test
  void theEndpointsOfARoleRunWhileTheApplicationLeads() {
    try (ElectionStore store = ElectionStore.companion()) {
      store
          .application()
          .withUserConfiguration(Reports.class, RoleEndpoint.class)
          .run(
              context -> {
                var endpoint = context.getBean("endpoint", SmartLifecycle.class);
                await().until(endpoint::isRunning);
                ship(context.getBean(EtcdLockRegistry.class), 17);

                context.getBean(EtcdLeaderInitiator.class).stop();

                assertThat(endpoint.isRunning()).isFalse();
                assertThat(store.keys(""))
                    .map(key -> key.key().utf8())
                    .containsExactly("last-term", "shipped/17");
              });
    }
  }

  @Test
  void roleEndpointsStillStartAndStopIfAnEventListenerThrows() {
    try (ElectionStore store = ElectionStore.companion()) {
      store
          .application()
          .withUserConfiguration(Reports.class, RoleEndpoint.class, FailingListener.class)
          .run(
              context -> {
                var endpoint = context.getBean("endpoint", SmartLifecycle.class);
                await().until(endpoint::isRunning);

                context.getBean(EtcdLeaderInitiator.class).stop();

                assertThat(endpoint.isRunning()).isFalse();
              });
    }
  }

  /** Comes before Spring's listener, and fails for the first grant and for all revocations. */
  static class FailingListener {
    private final AtomicInteger grants = new AtomicInteger();

    @EventListener
    @Order(0)
    void onEvent(AbstractLeaderEvent event) {
      if (!(event instanceof OnGrantedEvent) || grants.incrementAndGet() == 1) {
        throw new IllegalStateException("a bug of the application");
      }
    }
  }

  void ship(EtcdLockRegistry locks, long order) {
    FencedLock lock = locks.obtain("order/" + order);
    lock.lock();
    try {
      lock.held().kv().put("shipped/" + order, "yes"); // rejected if the lock is lost
    } finally {
      lock.unlock();
    }
  }

  static class Reports {
    @Bean
    EtcdLeaderInitiator reportsLeader(Etcd etcd) {
      var candidate = new DefaultCandidate(UUID.randomUUID().toString(), "reports");
      return new EtcdLeaderInitiator(etcd.coordination(), candidate);
    }

    @EventListener
    void granted(OnGrantedEvent event) {
      if (event.getContext() instanceof LeaderTerm term) {
        term.kv().put("last-term", Long.toString(term.token())); // rejected for a former leader
      }
    }
  }

  @EnableIntegration
  static class RoleEndpoint {
    @Bean
    EventDrivenConsumer endpoint() {
      var endpoint = new EventDrivenConsumer(new DirectChannel(), message -> {});
      endpoint.setRole("reports");
      endpoint.setAutoStartup(false);
      return endpoint;
    }
  }
}
