package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.Slow;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class BadRevisionTest {
  private static final String SECRET = "987654321";

  @RegisterExtension static final SharedStore store = new SharedStore();

  static Stream<Arguments> badKeys() {
    return Stream.of(
        arguments("limits.min", Bytes.utf8("x" + SECRET), "is not a valid int"),
        arguments("limits.min", Bytes.utf8("-" + SECRET), "violates Min"),
        arguments("limits.hosts[1]", Bytes.utf8(SECRET), "gap in a list"),
        arguments("limits.hosts[2000000000]", Bytes.utf8(SECRET), "gap in a list"),
        arguments(
            "data.yaml",
            Bytes.utf8(OversizedConfiguration.nestedAliases(SECRET)),
            "more than 100,000 nodes"),
        arguments("text", Bytes.utf8("{cipher}" + SECRET), "cannot decrypt text"),
        arguments(
            "data",
            Bytes.utf8("spring.profiles: " + SECRET),
            "no longer supports; rename the property to spring.config.activate.on-profile"),
        arguments(
            "data",
            Bytes.utf8("spring.config.activate.on-cloud-platform: x" + SECRET),
            "cannot evaluate spring.config.activate.on-cloud-platform"),
        arguments("text", Bytes.utf8(SECRET).append(Bytes.of((byte) 0xe9)), "not UTF-8 text"),
        arguments("data", Bytes.utf8("a: b\nc: " + SECRET + ": d"), "not valid YAML at line 2"),
        arguments("loop", Bytes.utf8(SECRET + "${loop}"), "circular placeholder reference"),
        arguments("loop", Bytes.utf8(SECRET + "${in-file}"), "circular placeholder reference"));
  }

  @ParameterizedTest(name = "{0} {2}")
  @MethodSource("badKeys")
  void rejectsABadValueAndReportsItsKeyAndRevisionButNotTheValue(
      String name, Bytes value, String reason, CapturedOutput log) {
    String key = "config/shop/" + name;
    store.put("shop/limits.max", 5);
    try (Shop shop = Shop.start(store.shop("in-file=${loop}"))) {
      var bad = store.kv().txn(Txn.of(Op.put(key, value), Op.put("config/shop/limits.max", "6")));
      String named = "\"%s\" (revision %s)".formatted(key, bad.header().revision().value());

      await().untilAsserted(() -> assertThat(log).contains("last good", named, reason));
      assertThat(shop.limits().max()).isEqualTo(5);
      assertThat(shop.property("limits.max")).isEqualTo("5");
      assertThat(Shop.failureOf(store.shop("in-file=${loop}")))
          .contains(named, reason)
          .doesNotContain(SECRET);

      store.kv().delete(key);
      shop.awaitMax(6);
    }
    assertThat(log).doesNotContain(SECRET);
  }

  @Test
  void textInPlaceOfAWholeRecordIsRefusedButAnEmptySectionIsNot(CapturedOutput log) {
    store.put("shop/data", "limits:\n  max: 5");
    try (Shop shop = Shop.start(store.shop())) {
      store.put("shop/data", "limits:\n  max:" + SECRET);

      await()
          .untilAsserted(
              () ->
                  assertThat(log)
                      .contains("last good", "config/shop/data", "not a valid ShopLimits"));
      assertThat(shop.limits().max()).isEqualTo(5);
      assertThat(Shop.failureOf(store.shop())).contains("config/shop/data");

      store.put("shop/data", "limits:\n");
      shop.awaitMax(10);
    }
    assertThat(log).doesNotContain(SECRET);
  }

  @Test
  void ignoresAnEnvironmentVariableNamedLikeTheRecordPrefix() {
    var environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(
            name,
            new SystemEnvironmentPropertySource(name, Map.of("LIMITS", "of another program")));

    try (Shop shop = Shop.start(store.shop().environment(environment))) {
      assertThat(shop.limits().max()).isEqualTo(10);
    }
  }

  @Test
  void aRecordConstructorFailureIsLoggedWithoutTheValue(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop())) {
      long revision = store.put("shop/limits.min", SECRET);

      await()
          .untilAsserted(
              () ->
                  assertThat(log)
                      .contains(
                          "not a valid ShopLimits",
                          "(ShopLimits.java:",
                          "Revision " + revision,
                          "config/shop/limits.min"));
      assertThat(shop.limits().min()).isOne();
      assertThat(log).doesNotContain(SECRET);
    }
  }

  @Test
  void updatesResumeWhenOversizedFoldersShrinkBelowTheLimit(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop("rondo.etcd.config.max-size=1KB"))) {
      store.put("shop/large", SECRET.repeat(200));
      store.put("shop/limits.max", 5);
      await().untilAsserted(() -> assertThat(log).contains("exceeds rondo.etcd.config.max-size"));
      assertThat(shop.limits().max()).isEqualTo(10);

      store.kv().delete("config/shop/large");

      shop.awaitMax(5);
    }
  }
}
