package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.spring.autoconfigure.EtcdLiveAutoConfiguration;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Gives an application the same configuration as imported files, as keys at its start, and as a
 * change of the keys while it runs. All three must have the same values, or all must refuse.
 */
@Slow
class SameAsFileTest {
  private static final String REFUSED = "refused";
  private static final List<String> LOGGERS =
      List.of("example.a", "example.b", "org.hibernate.SQL");

  private static final String PACKAGED =
      Secrets.encryptIn(
          """
          spring.config.import: ${imports}
          spring.application.name: shop
          spring.main: {banner-mode: off, web-application-type: none, cloud-platform: kubernetes}
          rondo.etcd.config.profiles-first: true
          logging.level.example.b: warn
          stage: dev
          x:
            db: jar-db
            password: '<cipher:jar-password>'
            url: db://${host:jar-host}
            hosts: [jar-1, jar-2, jar-3, jar-4]
            map.jar: kept
          bean:
            url: ${x.url}
          ---
          spring.config.activate.on-profile: eu
          x.zone: jar-eu
          """);

  /** What the running application has before and after each case. The case has to undo it all. */
  private static final FileCase OTHER =
      FileCase.parse(
          """
          other | db=other
          -- application/data
          x: {db: other, hosts: [o, p, q, r, s], map: {other: 1}, levels: {7: other}}
          logging.level: {example.a: debug, example.b: debug, sql: trace}
          -- shop,dev/
          x.password=<cipher:other>
          host=other
          bean.size=9
          """);

  @AutoClose private static EtcdCluster cluster;
  @AutoClose private static Etcd operator;

  @TempDir private Path folder;

  private final List<Class<?>> sources = new ArrayList<>(List.of(Application.class));

  @BeforeAll
  static void startEtcd() {
    cluster = EtcdBackend.any().cluster().members(1).start();
    operator = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  static List<FileCase> cases() throws IOException {
    return FileCase.all();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void etcdKeysYieldTheSamePropertiesAsEquivalentFiles(FileCase given) throws IOException {
    if (given.needsJasypt()) {
      sources.add(Secrets.withJasypt());
    }
    Files.writeString(folder.resolve("application.yml"), PACKAGED);
    Files.writeString(folder.resolve("application-dev.yml"), "x.region: jar-dev");
    String fromFiles = afterStart(given.asFiles(folder.resolve("imported")));
    assertThat(fromFiles).contains(given.expected());

    store(given);
    assertThat(afterStart("etcd:")).as("at the start").isEqualTo(fromFiles);

    store(OTHER);
    try (var running = start("etcd:")) {
      String before = valuesOf(running);
      assertThat(before).contains(OTHER.expected());
      assertThat(afterChange(running, given)).as("after a change").isEqualTo(fromFiles);
      if (fromFiles.equals(REFUSED)) {
        assertThat(valuesOf(running)).as("the last good values").isEqualTo(before);
      }
      assertThat(afterChange(running, OTHER)).as("after the change back").isEqualTo(before);
    }
  }

  private String afterStart(String imports) {
    ConfigurableApplicationContext context;
    try {
      context = start(imports);
    } catch (RuntimeException e) {
      return REFUSED;
    }
    try (context) {
      return valuesOf(context);
    }
  }

  private ConfigurableApplicationContext start(String imports) {
    return new SpringApplicationBuilder(sources.toArray(Class<?>[]::new))
        .registerShutdownHook(false)
        .profiles("dev", "eu")
        .properties(Secrets.properties())
        .properties("rondo.etcd.endpoints=" + cluster.endpoints().get(0), "imports=" + imports)
        .properties("logging.level.org.springframework.boot=off") // the reports of failed starts
        .run("--spring.config.location=" + folder.toUri());
  }

  private static String afterChange(ConfigurableApplicationContext running, FileCase next) {
    EtcdImport imported = EtcdImport.of(running).orElseThrow();
    ConfigStatus before = imported.status();
    store(next);
    ConfigStatus after =
        await()
            .pollInterval(Duration.ofMillis(2))
            .until(imported::status, now -> !now.equals(before));
    return after.state() == ConfigStatus.State.REFUSED ? REFUSED : valuesOf(running);
  }

  /** Replaces all keys in one transaction. */
  private static void store(FileCase next) {
    Map<String, String> keys = next.asKeys();
    List<Op> ops = new ArrayList<>(List.of(Op.put("case", next.name())));
    for (KeyValue old : operator.kv().scan(KeyRange.prefix("config/"))) {
      if (!keys.containsKey(old.key().utf8())) {
        ops.add(Op.delete(old.key()));
      }
    }
    keys.forEach((key, value) -> ops.add(Op.put(key, value)));
    operator.kv().txn(Txn.of(ops.toArray(Op[]::new)));
  }

  private static String valuesOf(ConfigurableApplicationContext context) {
    Values live = context.getBean(Application.class).values.get();
    assertThat(Binder.get(context.getEnvironment()).bindOrCreate("x", Values.class))
        .as("the environment and the live record")
        .isEqualTo(live);
    SetterBean bean = context.getBean(SetterBean.class);
    LoggingSystem logging = context.getBean(LoggingSystem.class);
    List<String> levels = new ArrayList<>();
    for (String logger : LOGGERS) {
      LoggerFactory.getLogger(logger); // so that it exists
      levels.add(logger + "=" + logging.getLoggerConfiguration(logger).getEffectiveLevel());
    }
    return "%s, bean: %s %s, %s".formatted(live, bean.getUrl(), bean.getSize(), levels);
  }

  @ConfigurationProperties("x")
  record Values(
      String db,
      @DefaultValue("1") int maxItems,
      String password,
      String url,
      String region,
      String zone,
      List<String> hosts,
      TreeMap<String, String> map,
      TreeMap<Integer, String> levels,
      List<Map<String, String>> rows) {}

  @ConfigurationProperties("bean")
  public static class SetterBean {
    private volatile String url = "";
    private volatile int size;

    public String getUrl() {
      return url;
    }

    public void setUrl(String url) {
      this.url = url;
    }

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }

  @EnableConfigurationProperties(SetterBean.class)
  @ImportAutoConfiguration({
    EtcdLiveAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Application {
    @Autowired Live<Values> values;
  }
}
