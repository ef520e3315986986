package dev.rondo.etcd.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.Smoke;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

@Slow
@SpringBootTest(
    classes = WithEtcdTest.Application.class,
    properties = {
      "spring.config.import=etcd:",
      "spring.main.banner-mode=off",
      "logging.level.root=warn"
    })
@WithEtcd(members = 3, keys = "config/application/formula=a=b")
@Smoke
class WithEtcdTest {
  @Autowired private CompanionCluster cluster;
  @Autowired private Etcd etcd;

  @Test
  void theConfigImportLoadsTheKeysFromTheAnnotation(@Value("${formula}") String formula) {
    assertThat(formula).isEqualTo("a=b");
  }

  @RepeatedTest(2)
  void injectedFaultsAreRepairedAfterEachTest() {
    assertThat(cluster.members()).hasSize(3).allMatch(CompanionMember::isRunning);
    assertThat(etcd.kv().get("config/application/formula")).isPresent();

    cluster.member(0).kill();
    cluster.member(1).pause();
    cluster.member(2).isolate();
  }

  @Test
  void differentAttributesStartASeparateClusterThatStopsWithItsContext() {
    TestContext other = new TestContextManager(OtherKeys.class).getTestContext();
    CompanionCluster own = other.getApplicationContext().getBean(CompanionCluster.class);
    assertThat(other.getApplicationContext().getEnvironment().getProperty("formula"))
        .isEqualTo("c");

    other.markApplicationContextDirty(null);

    assertThat(own.members()).hasSize(1).noneMatch(CompanionMember::isRunning);
  }

  @Test
  void aSliceHasTheClientAndLiveRecords() {
    TestContext slice = new TestContextManager(Slice.class).getTestContext();

    assertThat(slice.getApplicationContext().getBeanDefinitionNames())
        .contains("etcd", "etcdLiveRecord", "etcdConfigFollower")
        .doesNotContain("applicationTaskExecutor");

    slice.markApplicationContextDirty(null);
  }

  @Test
  void enablesTheStarterEvenIfItIsDisabledForOtherTests() {
    TestContext on = new TestContextManager(OffByDefault.class).getTestContext();

    assertThat(on.getApplicationContext().getBean(Etcd.class).kv().get("orders/17")).isPresent();

    on.markApplicationContextDirty(null);
  }

  @Test
  void reportsAMalformedKeyAndAMissingSpringBootTestAnnotation() {
    assertThatThrownBy(() -> load(NoValue.class))
        .hasStackTraceContaining("must have the form key=value");
    assertThatThrownBy(() -> load(NoSpringBoot.class))
        .hasStackTraceContaining("needs @SpringBootTest");
  }

  private static void load(Class<?> test) {
    new TestContextManager(test).getTestContext().getApplicationContext();
  }

  @Nested
  class InANestedClass {
    @Test
    void sharesTheClusterOfTheEnclosingClass(@Autowired CompanionCluster own) {
      assertThat(own).isSameAs(cluster);
    }
  }

  @WithEtcd(keys = "config/application/formula=c")
  abstract static class OtherKeys extends WithEtcdTest {}

  @WithEtcd(keys = "orders/17=paid")
  @TestPropertySource(properties = "rondo.etcd.enabled=false")
  abstract static class OffByDefault extends WithEtcdTest {}

  @WithEtcd(keys = "config/application/formula")
  abstract static class NoValue extends WithEtcdTest {}

  @WithEtcd
  @OverrideAutoConfiguration(enabled = false)
  abstract static class Slice extends WithEtcdTest {}

  @WithEtcd
  @ContextConfiguration(classes = Application.class)
  static class NoSpringBoot {}

  @EnableAutoConfiguration
  static class Application {}
}
