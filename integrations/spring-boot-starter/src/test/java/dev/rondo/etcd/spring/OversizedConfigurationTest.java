package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that no value in etcd can fill the heap of a running application. */
@Slow
@Timeout(240)
class OversizedConfigurationTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension static final SharedStore store = new SharedStore();

  @Test
  @Measured
  void rejectsOversizedValuesWithinASecondInASmallHeapAndLoadsALargeFile()
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
    arguments.addAll(JavaProgram.arguments(SmallShop.class, store.endpoints()));

    ProgramResult result = JavaProgram.run(LIMIT, List.of(), arguments);

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(result.output()).contains("the large file sets the pool size 500");
    for (OversizedConfiguration input : OversizedConfiguration.values()) {
      Matcher line =
          Pattern.compile("(?m)^" + input + " is rejected after (\\S+): (.*)")
              .matcher(result.output());
      assertThat(line.find()).as("%s in %s", input, result.output()).isTrue();
      System.out.println(line.group());
      assertThat(line.group(2)).contains("config/shop/" + input.key, input.reason);
      Duration time = Duration.parse(line.group(1));
      Timed.check(() -> assertThat(time).as("%s", input).isLessThan(Duration.ofSeconds(1)));
    }
  }

  /** Puts each value into its own configuration, and prints what becomes of it. */
  static final class SmallShop {
    private static final int SERVICES = 500;

    private final Shop shop;
    private final KvClient kv;

    private SmallShop(Shop shop) {
      this.shop = shop;
      this.kv = shop.etcd().kv().namespace("config/shop/");
    }

    public static void main(String[] endpoints) {
      try (Shop shop = Shop.start(Shop.importing(List.of(endpoints)))) {
        var program = new SmallShop(shop);
        program.loadLargeFile();
        for (OversizedConfiguration input : OversizedConfiguration.values()) {
          program.reject(input);
        }
      }
    }

    /** A large file of a real application has about 1,000 properties. This one has 10,000. */
    private void loadLargeFile() {
      String defaults =
          "defaults: &defaults\n"
              + "  hosts: [one.example.com, two.example.com, three.example.com]\n"
              + "  connection-pool:\n"
              + OversizedConfiguration.lines(15, "    setting-number-%s: 30s"::formatted);
      String service =
          """
                service-number-%1$s:
                  <<: *defaults
                  url: https://${limits.max:10}.example.com/orders/%1$s
                  pool-size: %1$s\
          """;
      String services = OversizedConfiguration.lines(SERVICES, service::formatted);

      awaitApplied(
          kv.put("data.yaml", defaults + "shop:\n  clients:\n" + services).header().revision());

      System.out.println(
          "the large file sets the pool size "
              + shop.property("shop.clients.service-number-" + SERVICES + ".pool-size"));
      awaitApplied(kv.delete("data.yaml").header().revision());
    }

    private void reject(OversizedConfiguration input) {
      kv.put(input.key, input.value.get());

      Duration time =
          Timed.timeOf(() -> awaitStatus(status -> status.state() == ConfigStatus.State.REFUSED));

      System.out.println(input + " is rejected after " + time + ": " + status().reason());
      awaitApplied(kv.delete(input.key).header().revision());
    }

    private void awaitApplied(Revision revision) {
      awaitStatus(new ConfigStatus(ConfigStatus.State.CURRENT, revision, "")::equals);
    }

    private void awaitStatus(Predicate<ConfigStatus> condition) {
      await()
          .atMost(JavaProgram.LIMIT)
          .pollInterval(Duration.ofMillis(5))
          .until(this::status, condition);
    }

    private ConfigStatus status() {
      return EtcdImport.of(shop.context()).orElseThrow().status();
    }
  }
}
