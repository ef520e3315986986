package dev.rondo.etcd.integration.classpath;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Uses the client like an application, on the class path of this JVM. */
public final class ClientProgram {
  static final String HOST = "m0.etcd.test";
  static final String LAST_WORDS = "all of it works";

  private ClientProgram() {}

  /**
   * Runs all calls.
   *
   * @param args an endpoint, an endpoint with TLS, the certificate of its CA, and the port of a DNS
   *     server that knows {@link #HOST}
   */
  public static void main(String[] args) throws Exception {
    try (Etcd etcd = Etcd.builder().endpoints(args[0]).build()) {
      use(etcd);
    }
    Tls trusting = Tls.builder().trust(Path.of(args[2])).build();
    readAndWrite(Etcd.builder().endpoints(args[1]).tls(trusting));
    readAndWrite(
        Etcd.builder()
            .endpoints("http://" + HOST + ":" + URI.create(args[0]).getPort())
            .dnsServers(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), Integer.parseInt(args[3]))));
    System.out.println(LAST_WORDS);
  }

  static void use(Etcd etcd) throws Exception {
    try (var lease = etcd.leases().keep(Duration.ofSeconds(30));
        var cache = etcd.kv().cache(KeyRange.prefix("orders/"));
        WatchIterator changes = etcd.kv().watchIterator(KeyRange.prefix("orders/"))) {
      var put = etcd.kv().put("orders/17", "paid", options -> options.lease(lease.id()));
      require(
          changes.next().events().get(0) instanceof WatchEvent.Put seen
              && seen.kv().key().utf8().equals("orders/17"),
          "what the watch saw");
      cache.awaitRevision(put.header().revision());
      require(cache.get("orders/17").isPresent(), "the cache");
    }
    try {
      etcd.kv().get(KeyRange.prefix("orders/"), get -> get.revision(Revision.of(1_000_000)));
      throw new IllegalStateException("a revision of the future was read");
    } catch (EtcdException e) {
      require(e.code() == Code.FUTURE_REVISION, "the code of " + e);
    }
  }

  private static void readAndWrite(ConnectionBuilder<Etcd> builder) {
    try (Etcd etcd = builder.build()) {
      etcd.kv().put("here", "we are");
      require(etcd.kv().get("here").orElseThrow().value().utf8().equals("we are"), "the value");
    }
  }

  private static void require(boolean isRight, String what) {
    if (!isRight) {
      throw new IllegalStateException(what + " is wrong");
    }
  }
}
