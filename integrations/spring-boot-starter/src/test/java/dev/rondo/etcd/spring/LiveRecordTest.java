package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.convert.converter.Converter;
import org.springframework.validation.Errors;
import org.springframework.validation.ValidationUtils;
import org.springframework.validation.Validator;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class LiveRecordTest {
  private static final ThreadLocal<String> USER = new InheritableThreadLocal<>();

  @RegisterExtension static final SharedStore store = new SharedStore();

  @Test
  void deletingKeysRemovesMapEntriesAndListElements() {
    for (String name : List.of("hosts[0]", "hosts[1]", "labels.a", "labels.b")) {
      store.put("shop/limits." + name, "x");
    }
    try (Shop shop = Shop.start(store.shop())) {
      assertThat(shop.limits().hosts()).hasSize(2);

      store.kv().deleteAll(List.of("config/shop/limits.hosts[1]", "config/shop/limits.labels.a"));

      await().until(shop::limits, new ShopLimits(1, 10, List.of("x"), Map.of("b", "x"))::equals);
    }
  }

  @Test
  void aTransactionAcrossTwoFoldersIsAppliedAtomically(CapturedOutput log) {
    store.putMinAndMax(1);
    try (Shop shop = Shop.start(store.shop().sources(Prototypes.class))) {
      List<ShopLimits> records = new CopyOnWriteArrayList<>();
      shop.live().onChange(records::add);

      var writer =
          CompletableFuture.runAsync(
              () -> IntStream.rangeClosed(2, 200).forEach(store::putMinAndMax));
      while (!writer.isDone()) {
        LimitsBean bound = shop.context().getBean(LimitsBean.class);
        assertThat(bound.getMin()).isEqualTo(bound.getMax());
      }

      shop.awaitMax(200);
      assertThat(records)
          .hasSizeGreaterThan(1)
          .allMatch(each -> each.min() == each.max())
          .map(ShopLimits::max)
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(log).doesNotContain("last good");
    }
  }

  @Test
  void aFailedBindingOfABeanDoesNotHoldChangesBack() {
    store.put("shop/limits.step", "no number");
    try (Shop shop = Shop.start(store.shop().sources(Prototypes.class))) {
      assertThatThrownBy(() -> shop.context().getBean(LimitsBean.class))
          .hasRootCauseInstanceOf(NumberFormatException.class);

      store.put("shop/limits.max", 5);

      shop.awaitMax(5);
    }
  }

  @Test
  void listenersInheritNoThreadLocalsOrPriorityFromTheStartupThread() throws Exception {
    var start =
        new FutureTask<>(
            () -> {
              USER.set("ada");
              return Shop.start(store.shop());
            });
    ThreadGroup group = new ThreadGroup("low");
    group.setMaxPriority(Thread.MIN_PRIORITY);
    new Thread(group, start).start();
    try (Shop shop = start.get()) {
      var seen = new CompletableFuture<String>();
      shop.live()
          .onChange(
              limits -> seen.complete(USER.get() + " " + Thread.currentThread().getPriority()));

      store.put("shop/limits.max", 5);

      await().until(seen::isDone);
      assertThat(seen).isCompletedWithValue("null " + Thread.NORM_PRIORITY);
    }
  }

  @Test
  void aChangeMadeDuringStartupIsNotMissed() {
    try (Shop shop =
        Shop.start(store.shop().initializers(context -> store.put("shop/limits.max", 5)))) {
      shop.awaitMax(5);
    }
  }

  @Test
  void aListenerIsCalledOnlyWhenItsRecordChangesEvenIfAnotherListenerThrows(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop())) {
      List<Integer> heard = new CopyOnWriteArrayList<>();
      shop.live()
          .onChange(
              limits -> {
                Thread.currentThread().interrupt();
                throw new AssertionError("thrown by the test");
              });
      shop.live().onChange(limits -> heard.add(-1)).close();
      shop.live().onChange(limits -> heard.add(limits.max()));

      store.put("shop/limits.max", 5);
      shop.awaitMax(5);
      store.put("shop/other", "x");
      await().until(() -> shop.property("other") != null);
      store.put("shop/limits.max", 6);

      await().until(() -> heard, List.of(5, 6)::equals);
      assertThat(log).contains("A listener of Live[");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "dev.rondo, DEBUG, false",
    "dev.rondo, TRACE, false",
    "ROOT, DEBUG, false",
    "ROOT, TRACE, false",
    "rondo, TRACE, false",
    "rondo.unredacted, TRACE, true"
  })
  void onlyTheDedicatedLoggerPrintsTheMessageOfAListenersException(
      String name, String level, boolean isPrinted, CapturedOutput log) {
    var logger = (Logger) LoggerFactory.getLogger(name);
    try (Shop shop = Shop.start(store.shop())) {
      Level before = logger.getLevel();
      shop.live()
          .onChange(
              limits -> {
                logger.setLevel(Level.valueOf(level));
                throw new IllegalStateException("hunter2");
              });
      try {
        store.put("shop/limits.max", 5);

        await().untilAsserted(() -> assertThat(log).contains("Live[", "IllegalStateException"));
      } finally {
        logger.setLevel(before);
      }
      assertThat(log.getAll().contains("hunter2")).isEqualTo(isPrinted);
    }
  }

  @Test
  void oneInvalidRecordBlocksTheUpdateOfAllRecords(CapturedOutput log) {
    store.put("shop/price.amount", "3 EUR");
    try (Shop shop =
        Shop.start(store.shop("spring.main.lazy-initialization=true").sources(Prices.class))) {
      Live<Price> price = shop.context().getBean(Prices.class).price.getObject();

      store
          .kv()
          .txn(
              Txn.of(Op.put("config/shop/limits.max", "5"), Op.put("config/shop/price.typo", "4")));
      await().untilAsserted(() -> assertThat(log).containsPattern("price.typo from .* is unknown"));
      store.kv().delete(KeyRange.prefix("config/shop/price"));
      await()
          .untilAsserted(
              () ->
                  assertThat(log)
                      .contains(
                          "price.amount violates required",
                          "which was in etcd key \"config/shop/price.amount\""));

      assertThat(price.get().amount()).isEqualTo(new Euros(3));
      assertThat(shop.limits().max()).isEqualTo(10);
    }
  }

  @Test
  void aChildApplicationFollowsTheKeysOfItsEnvironment() {
    try (Shop parent = Shop.start(store.shop());
        Shop sharing =
            Shop.start(
                store
                    .shop()
                    .parent(parent.context())
                    .environment(parent.context().getEnvironment()));
        Shop own = Shop.start(store.shop().parent(parent.context()).profiles("child"))) {
      store.put("shop/limits.max", 5);
      store.put("shop,child/limits.max", 6);

      own.awaitMax(6);
      sharing.awaitMax(5);
      parent.awaitMax(5);
    }
  }

  @Test
  void worksWithoutTheImport() {
    try (Shop shop = Shop.start(Shop.on(store.endpoints(), "limits.max=5"))) {
      assertThat(shop.limits().max()).isEqualTo(5);
    }
  }

  @Test
  void refusesARecordWithoutTheAnnotation() {
    assertThat(Shop.failureOf(store.shop().sources(NotProperties.class)))
        .contains("needs a record with @ConfigurationProperties");
  }

  record NotProperties(Live<Euros> euros) {}

  record Euros(int whole) {}

  @ConfigurationProperties(prefix = "price", ignoreUnknownFields = false)
  record Price(Euros amount) implements Validator {
    @Override
    public boolean supports(Class<?> type) {
      return type == Price.class;
    }

    @Override
    public void validate(Object target, Errors errors) {
      ValidationUtils.rejectIfEmpty(errors, "amount", "required");
    }
  }

  static class Prices {
    @Autowired ObjectProvider<Live<Price>> price;

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Euros> euros() {
      return text -> new Euros(Integer.parseInt(text.replace(" EUR", "")));
    }
  }

  static class Prototypes {
    @Bean
    @Scope("prototype")
    LimitsBean limitsBean() {
      return new LimitsBean();
    }
  }
}
