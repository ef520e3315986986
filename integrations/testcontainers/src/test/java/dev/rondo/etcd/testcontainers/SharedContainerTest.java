package dev.rondo.etcd.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.testing.Slow;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

/** Tests which tests share a container, as the page describes it. */
@Slow
@NeedsEngine
class SharedContainerTest {
  private static Etcd ofServer; // outlive the test classes, like a context that Spring has cached
  private static Etcd ofCluster;

  @AfterAll
  static void closeClients() {
    if (ofServer != null) {
      ofServer.close();
      ofCluster.close();
    }
  }

  @Test
  void aCachedClientWorksInTheSecondClassThatInheritsAContainer() {
    assertTwoTestsPass(First.class, Second.class);
  }

  @Test
  void eachTestOfAPerClassInstanceGetsAnEmptyCluster() {
    assertTwoTestsPass(PerClass.class);
  }

  private static void assertTwoTestsPass(Class<?>... classes) {
    var selectors = Stream.of(classes).map(DiscoverySelectors::selectClass);
    var results =
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectors.toArray(DiscoverySelector[]::new))
            .execute();

    assertThat(results.allEvents().failed().list()).isEmpty();
    assertThat(results.testEvents().succeeded().count()).isEqualTo(2);
  }

  private static void assertEmptyAndWritable(Etcd etcd) {
    assertThat(etcd.kv().get("orders/17")).isEmpty();
    etcd.kv().put("orders/17", "paid");
    assertThat(etcd.kv().get("orders/17")).isPresent();
  }

  @Testcontainers
  abstract static class Base {
    @Container static final EtcdContainer server = new EtcdContainer(TestImage.name());

    @Container
    static final EtcdContainerCluster cluster = new EtcdContainerCluster(TestImage.name(), 3);

    @Test
    void storesAnOrder() {
      if (ofServer == null) {
        ofServer = Etcd.builder().endpoints(server.endpoint()).build();
        ofCluster = Etcd.builder().endpoints(cluster.endpoints()).build();
      }
      assertEmptyAndWritable(ofServer);
      assertEmptyAndWritable(ofCluster);
    }
  }

  static class First extends Base {}

  static class Second extends Base {}

  @Testcontainers
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class PerClass {
    @Container final EtcdContainerCluster cluster = new EtcdContainerCluster(TestImage.name(), 2);

    @RepeatedTest(2)
    void storesAnOrder() {
      try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
        assertEmptyAndWritable(etcd);
      }
    }
  }
}
