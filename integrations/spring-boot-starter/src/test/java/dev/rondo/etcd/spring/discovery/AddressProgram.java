package dev.rondo.etcd.spring.discovery;

import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.event.EventListener;

/**
 * Starts one application for each argument, and prints the key under which that application
 * registers. An argument consists of the address at which etcd listens and of optional properties,
 * separated by spaces. etcd becomes reachable only after the application has started.
 */
final class AddressProgram {
  private AddressProgram() {}

  @ImportAutoConfiguration({EtcdDiscoveryAutoConfiguration.class, UtilAutoConfiguration.class})
  static class Registering {
    final CompletableFuture<Void> announced = new CompletableFuture<>();

    @EventListener(InstanceRegisteredEvent.class)
    void registered() {
      announced.complete(null);
    }
  }

  public static void main(String[] arguments) {
    try (CompanionCluster cluster = CompanionCluster.builder().timings(Timings.FAST).start();
        Etcd operator = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      URI member = URI.create(cluster.endpoints().get(0));
      for (String argument : arguments) {
        List<String> words = List.of(argument.split(" "));
        try (TcpProxy etcd = TcpProxy.between(words.get(0), member.getHost(), member.getPort())) {
          etcd.refuse();
          String host = words.get(0).contains(":") ? "[" + words.get(0) + "]" : words.get(0);
          try (Shop shop = start(host + ":" + etcd.port(), words.stream().skip(1))) {
            etcd.accept();
            await().until(shop.context().getBean(Registering.class).announced::isDone);
            System.out.println(argument + " registers " + awaitOnlyKey(operator));
          }
        }
      }
    }
  }

  private static Shop start(String endpoint, Stream<String> properties) {
    return Shop.start(
        Shop.on(List.of(endpoint), "rondo.etcd.registry.drain-time=0s", "local.server.port=8080")
            .properties(properties.toArray(String[]::new))
            .sources(Registering.class));
  }

  private static String awaitOnlyKey(Etcd operator) {
    return await()
        .until(() -> operator.kv().get(KeyRange.prefix("services/")).kvs(), all -> all.size() == 1)
        .get(0)
        .key()
        .utf8();
  }
}
