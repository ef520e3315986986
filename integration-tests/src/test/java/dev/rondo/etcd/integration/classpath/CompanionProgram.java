package dev.rondo.etcd.integration.classpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;

/** Uses a companion cluster in this JVM and fails over, on the class path of this JVM. */
public final class CompanionProgram {
  private CompanionProgram() {}

  public static void main(String[] args) throws IOException {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      etcd.kv().put("here", "we are");
      String json = getByGateway(cluster.endpoints().get(0));
      cluster.awaitLeader().kill();
      System.out.println(
          etcd.kv().get("here").isPresent() && json.contains("\"count\":\"1\"")
              ? ClientProgram.LAST_WORDS
              : "it lost a key");
    }
  }

  private static String getByGateway(String endpoint) throws IOException {
    URLConnection connection = URI.create(endpoint + "/v3/kv/range").toURL().openConnection();
    connection.setDoOutput(true);
    connection.getOutputStream().write("{\"key\":\"aGVyZQ==\"}".getBytes(UTF_8));
    return new String(connection.getInputStream().readAllBytes(), UTF_8);
  }
}
