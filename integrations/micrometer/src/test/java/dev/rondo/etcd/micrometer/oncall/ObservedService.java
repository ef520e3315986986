package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.micrometer.EtcdObservations;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program with a cache, a lease, a campaign, reads, writes and the health check. It logs the
 * first failed call of each code, and appends its meters to a file every second.
 */
final class ObservedService {
  static final String SCRAPE = "#scrape ";
  private static final Logger log = LoggerFactory.getLogger(ObservedService.class);

  private final Set<Code> loggedCodes = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(4);

  private ObservedService() {}

  /**
   * Takes the file for the meters, the endpoints, the CA, and perhaps the port of a DNS server.
   * Ends with its input.
   */
  public static void main(String[] args) throws IOException {
    var builder =
        Etcd.builder()
            .endpoints(args[1].split(",", -1))
            .tls(Tls.builder().trust(Path.of(args[2])).build())
            .user("shop", "first-secret")
            .calls(call -> call.timeout(ofSeconds(5)))
            .exactlyOnce();
    if (args.length > 3) {
      builder.dnsServers(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[3])));
    }
    new ObservedService().start(builder.build(), Path.of(args[0]));
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  private void start(Etcd etcd, Path file) {
    var meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
    etcd.connection().addObserver(new EtcdObservations(observations));
    new EtcdMetrics(etcd.connection()).bindTo(meters);

    etcd.awaitReady(ofMinutes(1));
    etcd.kv().cache(KeyRange.prefix("shop/config/"));
    etcd.leases().keep(ofMinutes(1));
    etcd.coordination()
        .election("shop/" + file.getFileName())
        .startCampaign("me", leadership -> new CountDownLatch(1).await());
    repeat(50, () -> etcd.kv().get("shop/private-key"));
    repeat(500, () -> etcd.kv().put("shop/private-key", "private-value"));
    repeat(2_000, () -> etcd.cluster().checkQuorum(ofSeconds(5)));
    repeat(
        1_000,
        () -> append(file, SCRAPE + Instant.now().getEpochSecond() + "\n" + meters.scrape()));
  }

  private void repeat(long millis, Runnable call) {
    var unused =
        timers.scheduleWithFixedDelay(() -> logFailure(call), 0, millis, TimeUnit.MILLISECONDS);
  }

  private void logFailure(Runnable call) {
    try {
      call.run();
    } catch (EtcdException e) {
      if (loggedCodes.add(e.code())) {
        log.error("{}", e.getMessage());
      }
    }
  }

  private static void append(Path file, String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
