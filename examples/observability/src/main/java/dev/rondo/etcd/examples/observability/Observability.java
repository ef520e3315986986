package dev.rondo.etcd.examples.observability;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import java.time.Duration;

/**
 * Starts a cluster of three members in this JVM, and freezes its leader in the middle of a request.
 * Prints the trace of that request, and the client's meters. Needs no installed etcd.
 */
public final class Observability {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Observability() {}

  /** Runs for a few seconds. */
  public static void main(String[] arguments) {
    try (Instruments instruments = new Instruments();
        CompanionCluster cluster = CompanionCluster.builder().members(3).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .calls(call -> call.exactlyOnce(true).timeout(TIMEOUT))
                .build()) {
      instruments.instrument(etcd);
      etcd.leases().keep(TIMEOUT); // both end with the client
      etcd.kv().cache(KeyRange.prefix("orders/"));
      for (int order = 0; order < 100; order++) {
        etcd.kv().put("orders/" + order, "new");
      }

      Report.printTrace(
          instruments.trace(
              "checkout",
              () -> {
                long invoice = etcd.coordination().counter("invoices").next();
                cluster.leader().pause();
                etcd.kv().put("orders/17", "invoice " + invoice);
              }));
      Report.printMeters(instruments.meters());
    }
  }
}
