package dev.rondo.etcd.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.testing.Slow;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/** Tests a static {@link CompanionExtension} that two test classes inherit. */
@Slow
class InheritedExtensionTest {
  private static final Set<CompanionCluster> CLUSTERS = new CopyOnWriteArraySet<>();

  @AfterEach
  void closeTheCachedContext() {
    new TestContextManager(Cached.class).getTestContext().markApplicationContextDirty(null);
    CLUSTERS.clear();
  }

  @Test
  void classesThatShareAContextShareTheClusterUntilTheEndOfTheRun() {
    run(Cached.class, AlsoCached.class);

    assertThat(CLUSTERS).hasSize(1);
  }

  @Test
  void classesThatDirtyTheirContextGetANewClusterEach() {
    run(Dirty.class, AlsoDirty.class);

    assertThat(CLUSTERS).hasSize(2);
  }

  @Test
  void classesWithoutSpringGetANewClusterEach() {
    run(Plain.class, AlsoPlain.class);

    assertThat(CLUSTERS).hasSize(2);
  }

  @Test
  void aClassThatDoesNotShareTheContextGetsANewCluster() {
    run(Cached.class, Plain.class);

    assertThat(CLUSTERS).hasSize(2);
  }

  @Test
  void classesWhoseContextDoesNotUseTheClusterGetANewClusterEach() {
    run(Unrelated.class, AlsoUnrelated.class);

    assertThat(CLUSTERS).hasSize(2);
  }

  @Test
  void aClassThatSharesTheContextOfANestedClassSharesItsCluster() {
    run(WithNested.class, LikeNested.class);

    assertThat(CLUSTERS).hasSize(1);
    new TestContextManager(LikeNested.class).getTestContext().markApplicationContextDirty(null);
  }

  private static void run(Class<?> first, Class<?> second) {
    var results =
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(first), selectClass(second))
            .execute();

    assertThat(results.allEvents().failed().list()).isEmpty();
    assertThatIllegalStateException().isThrownBy(Base.servers::cluster);
  }

  abstract static class Base {
    @RegisterExtension static final CompanionExtension servers = CompanionExtension.members(1);

    @Test
    void hasACluster() {
      CLUSTERS.add(servers.cluster());
    }
  }

  @EnableAutoConfiguration
  static class Application {}

  @SpringBootTest(classes = Application.class)
  abstract static class SpringBase extends Base {
    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry properties) {
      properties.add("rondo.etcd.endpoints", () -> String.join(",", servers.endpoints()));
    }

    @Test
    void storesAnOrder(@Autowired Etcd etcd) {
      etcd.kv().put("orders/17", "paid");
    }
  }

  static class Cached extends SpringBase {}

  static class AlsoCached extends SpringBase {}

  @DirtiesContext
  static class Dirty extends SpringBase {}

  static class AlsoDirty extends Dirty {}

  @SpringBootTest(classes = Application.class, properties = "rondo.etcd.enabled=false")
  static class Unrelated extends Base {}

  static class AlsoUnrelated extends Unrelated {}

  static class WithNested extends SpringBase {
    @Nested
    @ActiveProfiles("nested")
    class WithProfile {
      @Test
      void storesAnOrder(@Autowired Etcd etcd) {
        etcd.kv().put("orders/18", "paid");
      }
    }
  }

  /** Spring Boot 4.2 shares a context only between classes with equally many levels above them. */
  abstract static class OneLevelDeeper extends SpringBase {}

  @ActiveProfiles("nested")
  static class LikeNested extends OneLevelDeeper {}

  static class Plain extends Base {}

  static class AlsoPlain extends Base {}
}
