package dev.rondo.etcd.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

@Slow
@SuppressWarnings("LockNotBeforeTry") // locks are left held on purpose
class EtcdLockRegistryTest {
  @AutoClose private static final ElectionStore store = ElectionStore.companion();

  private final EtcdLockRegistry locks = new EtcdLockRegistry(store.operator.coordination(), "");
  private final EtcdLockRegistry others = new EtcdLockRegistry(store.operator.coordination(), "");

  @Test
  void keysWithSlashesAreIndependent() {
    List<String> keys = List.of("order/1", "order", "order/", "order/1/\"ü\"", "/");

    assertThat(keys).allMatch(key -> locks.obtain(key).tryLock());
    assertThat(keys).noneMatch(key -> others.obtain(key).tryLock());
  }

  @Test
  void identifiesKeysByTheirStringFormAndRejectsPlainObjectsAndEmptyKeys() {
    assertThat(List.<Object>of(17, UUID.randomUUID(), Code.CLOSED))
        .allMatch(key -> locks.obtain(key).equals(locks.obtain(key.toString())));
    assertThatThrownBy(() -> locks.obtain(new Object()))
        .hasMessageEndingWith("was a java.lang.Object");
    assertThatThrownBy(() -> locks.obtain("")).hasMessageEndingWith("name must not be empty");
  }

  @Test
  void aLostLockDoesNotHideTheExceptionOfItsTask() {
    IOException failure = new IOException("the task has failed");
    CheckedCallable<String, IOException> callable =
        () -> {
          lose("failing");
          throw failure;
        };
    CheckedRunnable<IOException> runnable = callable::call;
    Duration wait = Duration.ofMinutes(1);

    assertThatThrownBy(() -> locks.executeLocked("failing", callable)).isSameAs(failure);
    assertThatThrownBy(() -> locks.executeLocked("failing", runnable)).isSameAs(failure);
    assertThatThrownBy(() -> locks.executeLocked("failing", wait, callable)).isSameAs(failure);
    assertThatThrownBy(() -> locks.executeLocked("failing", wait, runnable)).isSameAs(failure);

    assertThat(failure.getSuppressed())
        .hasSize(4)
        .extracting("code")
        .containsOnly(Code.GUARD_FAILED);
  }

  @Test
  void aTaskThatHasLostItsLockFails() {
    assertThatThrownBy(() -> locks.executeLocked("lost", () -> lose("lost")))
        .extracting("code")
        .isEqualTo(Code.GUARD_FAILED);
  }

  @Test
  void aTaskDoesNotRunWithoutItsLock() {
    others.obtain("taken").lock();

    assertThatThrownBy(() -> locks.executeLocked("taken", Duration.ZERO, () -> "has run"))
        .isInstanceOf(TimeoutException.class);
  }

  private void lose(String key) {
    var held = locks.obtain(key).held();
    store.operator.kv().delete(store.keys(key + "/").get(0).key());
    await().until(() -> !held.isHeld());
  }

  @Test
  void forgetsLocksUnlessTheyAreHeld() {
    // On a busy machine, the garbage collections outlast a usual session.
    var locks =
        new EtcdLockRegistry(store.operator.coordination().withTtl(Duration.ofHours(1)), "");
    locks.obtain("held").lock();
    List<WeakReference<String>> keys = useKeys(locks, 10_000);

    await()
        .until(
            () -> {
              System.gc();
              locks.obtain("next");
              return keys.stream().allMatch(key -> key.refersTo(null));
            });

    locks.obtain("held").unlock();
    assertThat(store.keys("held/")).isEmpty();
  }

  private static List<WeakReference<String>> useKeys(EtcdLockRegistry locks, int count) {
    List<WeakReference<String>> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "key" + i;
      FencedLock lock = locks.obtain(key);
      if (i % 1_000 == 0) {
        lock.lock();
        lock.unlock();
      }
      keys.add(new WeakReference<>(key));
    }
    return keys;
  }

  @Test
  void theBeanUsesTheConfiguredPrefixAndTtl() {
    store
        .application()
        .withPropertyValues("rondo.etcd.locks.prefix=shop/", "rondo.etcd.locks.ttl=1h")
        .run(context -> context.getBean(EtcdLockRegistry.class).obtain("a").lock());

    LeaseId lease = store.keys("shop/a/").get(0).lease();
    assertThat(store.operator.leases().keep(lease).ttl()).hasHours(1);
  }

  @Test
  void aTooShortTtlFailsStartup() {
    store
        .application()
        .withPropertyValues("rondo.etcd.locks.ttl=10")
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContaining("rondo.etcd.locks: ttl must"));
  }

  @Test
  void createsNoBeanIfDisabledOrAnotherRegistryExistsOrSpringIntegrationIsMissing() {
    ApplicationContextRunner usual = store.application();

    for (ApplicationContextRunner application :
        List.of(
            usual.withBean(DefaultLockRegistry.class, () -> new DefaultLockRegistry()),
            usual.withConfiguration(AutoConfigurations.of(OtherStarter.class)),
            usual.withPropertyValues("rondo.etcd.locks.enabled=false"),
            usual.withClassLoader(new FilteredClassLoader("org.springframework.integration")))) {
      application.run(context -> assertThat(context).doesNotHaveBean(EtcdLockRegistry.class));
    }
  }

  /** By its name, it would come after ours. */
  @AutoConfiguration
  static class OtherStarter {
    @Bean
    @ConditionalOnMissingBean
    LockRegistry<?> otherRegistry() {
      return new DefaultLockRegistry();
    }
  }
}
