package dev.rondo.etcd.integration.classpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.io.File;
import java.util.concurrent.CompletableFuture;

/** Uses jetcd's API like an application, on the class path of this JVM. */
public final class JetcdProgram {
  private static final ByteSequence KEY = ByteSequence.from("key", UTF_8);

  private JetcdProgram() {}

  /**
   * Runs all calls.
   *
   * @param args an endpoint, an endpoint with TLS, and the certificate of its CA
   */
  public static void main(String[] args) throws Exception {
    use(Client.builder().endpoints(args[0]));
    use(Client.builder().endpoints(args[1]).sslContext(tls -> tls.trustManager(new File(args[2]))));
    System.out.println(ClientProgram.LAST_WORDS);
  }

  private static void use(ClientBuilder builder) throws Exception {
    try (Client client = builder.build()) {
      CompletableFuture<Object> changed = new CompletableFuture<>();
      CompletableFuture<Object> renewed = new CompletableFuture<>();
      long lease = client.getLeaseClient().grant(30).get().getID();
      client.getLeaseClient().keepAlive(lease, Observers.observer(renewed::complete));
      long revision = client.getKVClient().put(KEY, KEY).get().getHeader().getRevision();
      client
          .getWatchClient()
          .watch(
              KEY,
              WatchOption.builder().withRevision(revision).build(),
              response -> changed.complete(response.toString()));
      CompletableFuture.allOf(changed, renewed, client.getClusterClient().listMember()).get();
    }
  }
}
