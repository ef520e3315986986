package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class ImportLayoutTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @Test
  void theMostSpecificFolderWinsAndADeletedKeyFallsBackToTheNextFolder() {
    var folders =
        List.of(
            "shop,eu", "shop,prod", "shop", "application,eu", "application,prod", "application");
    folders.forEach(folder -> store.put(folder + "/limits/max", folders.indexOf(folder) + 1));
    store.put("shop,dev/limits/max", 99);

    try (Shop shop = Shop.start(store.shop().profiles("prod", "eu"))) {
      for (String folder : folders) {
        shop.awaitMax(folders.indexOf(folder) + 1);
        store.kv().delete("config/" + folder + "/limits/max");
      }
      shop.awaitMax(10);
      assertThat(shop.property("limits.max")).isNull();
    }
  }

  @Test
  void overridesTheImportingFileButNotTheCommandLine(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.properties"), Shop.IMPORT + "/team\na=file\nb=file\nc=file");
    store.kv().putAll(Map.of("/team/shop/b", "etcd", "/team/shop/c", "etcd"));

    try (var context =
        Shop.on(store.endpoints(), "spring.config.additional-location=" + file.toUri())
            .run("--c=argument")) {
      assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b} ${c}"))
          .isEqualTo("file etcd argument");
    }
  }

  @Test
  void theEndpointsMayBeSetInAProfileSpecificFile() {
    store.put("shop/limits.max", 5);
    var application = Shop.importing(List.of(), "endpoints-of-profile=" + store.endpoints().get(0));

    try (Shop shop = Shop.start(application.profiles("own-endpoints"))) {
      assertThat(shop.limits().max()).isEqualTo(5);
    }
  }

  @Test
  void readsSeveralSharedFoldersWithLowerPrecedenceThanTheApplicationFolder() {
    store.kv().putAll(Map.of("config/application/a", "unread", "config/shop/d", "shop"));
    List.of("b", "c", "d").forEach(name -> store.put("company/" + name, "company"));
    List.of("c", "d").forEach(name -> store.put("teams/blue/" + name, "team"));

    try (Shop shop =
        Shop.start(store.shop("rondo.etcd.config.shared-folders=company, teams/blue"))) {
      store.put("company,default/limits.max", 5);

      shop.awaitMax(5);
      assertThat(shop.context().getEnvironment().resolvePlaceholders("${a:-} ${b} ${c} ${d}"))
          .isEqualTo("- company team shop");
    }
    assertThat(Shop.failureOf(store.shop("rondo.etcd.config.shared-folders=/config/company/")))
        .contains("shared-folders must list folder names");
  }

  @Test
  void treatsEmptyImportSettingsAsUnset() {
    store.put("application/limits.max", 5);
    String[] empty =
        Stream.of("enabled", "watch", "shared-folders", "profiles-first", "max-size")
            .map(name -> "rondo.etcd.config." + name + "=")
            .toArray(String[]::new);

    try (Shop shop = Shop.start(store.shop(empty))) {
      assertThat(shop.limits().max()).isEqualTo(5);
      store.put("application/limits.max", 6);
      shop.awaitMax(6);
    }
  }

  @Test
  void warnsOnceAboutAnUnusableKeyAndKeepsApplyingChanges(CapturedOutput log) {
    store.kv().put("config/application/read me", Bytes.of((byte) 0xff));

    try (Shop shop = Shop.start(store.shop())) {
      store.put("application/spring.profiles.active", "prod");
      store.put("shop/limits.max", 5);
      shop.awaitMax(5);
      store.put("shop/limits.max", 6);
      shop.awaitMax(6);

      assertThat(log.getAll())
          .containsOnlyOnce("\"config/application/read me\"")
          .containsOnlyOnce("\"config/application/spring.profiles.active\"");
      assertThat(shop.property("spring.profiles.active")).isNull();
    }
  }

  @Test
  void rondoSettingsThatOnlyBeansReadMayBeStoredInEtcd() {
    store.put("shop/rondo.etcd.registry.metadata.zone", "eu-1");

    try (Shop shop = Shop.start(store.shop())) {
      assertThat(shop.property("rondo.etcd.registry.metadata.zone")).isEqualTo("eu-1");
    }
  }

  @Test
  void deletingALogLevelRestoresTheLevelFromTheLoggingConfiguration() {
    Logger logger = LoggerFactory.getLogger("org.springframework.context.annotation");

    try (Shop shop = Shop.start(store.shop())) {
      store.put("shop/logging.level." + logger.getName(), "debug");
      await().until(logger::isDebugEnabled);
      store.kv().delete("config/shop/logging.level." + logger.getName());

      await().until(() -> !logger.isDebugEnabled());
      assertThat(logger.isWarnEnabled()).as("logback-test.xml says error").isFalse();
    }
  }

  @Test
  void setsLogLevelsAtTheStart() {
    store.put("shop/logging.level.example.shop", "trace");

    try (Shop shop = Shop.start(store.shop())) {
      assertThat(LoggerFactory.getLogger("example.shop").isTraceEnabled()).isTrue();
    }
  }

  @Test
  void warnsAboutEmptyFoldersAndStillAppliesLaterChanges(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop())) {
      store.put("shop,default/limits.max", 5);

      shop.awaitMax(5);
      assertThat(log).contains("no configuration yet in [config/application/, ");
    }
  }

  @Test
  void oversizedConfigurationFailsStartupOnlyForTheApplicationThatOwnsIt() {
    try (EtcdCluster real = EtcdBackend.processes().get(0).cluster().members(1).start();
        Etcd operator = Etcd.builder().endpoints(real.endpoints()).build()) {
      for (int i = 0; i < 100; i++) {
        operator.kv().put("config/shop-admin/no name " + i, Bytes.copyOf(new byte[1_000_000]));
      }
      operator.kv().put("config/shop/limits.max", "5");

      try (Shop shop = Shop.start(Shop.importing(real.endpoints()))) {
        assertThat(shop.limits().max()).isEqualTo(5);
      }
      assertThatThrownBy(
              () -> Shop.importing(real.endpoints()).run("--spring.application.name=shop-admin"))
          .hasMessageContainingAll("config/shop-admin/", "rondo.etcd.config.max-size");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "etcd:127.0.0.1:1, belong in rondo.etcd.endpoints",
    "'etcd:a,etcd:b', only one prefix"
  })
  void rejectsAnImportLocationWithAnEndpointOrSeveralPrefixes(String location, String message) {
    assertThat(Shop.failureOf(store.shop("spring.config.import=" + location))).contains(message);
  }
}
