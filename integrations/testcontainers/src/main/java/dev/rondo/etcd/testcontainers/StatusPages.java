package dev.rondo.etcd.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads a member's {@code /health} and {@code /metrics} pages over HTTP. This needs neither an etcd
 * client nor a shell in the container image.
 */
final class StatusPages {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final int POLL_INTERVAL_MILLIS = 50;

  private StatusPages() {}

  /** Returns whether the member has a leader, serves reads and has no alarm. */
  static boolean isHealthy(String endpoint) {
    return read(endpoint + "/health").contains("\"health\":\"true\"");
  }

  /** Returns whether the member believes that it is the leader. */
  static boolean isLeader(String endpoint) {
    return read(endpoint + "/metrics").lines().anyMatch("etcd_server_is_leader 1"::equals);
  }

  /**
   * Calls {@code question} repeatedly until it returns a value. Returns empty if the timeout passes
   * first.
   */
  static <T> Optional<T> poll(Duration timeout, Supplier<Optional<T>> question) {
    long start = System.nanoTime();
    Optional<T> answer = question.get();
    while (answer.isEmpty() && timeout.compareTo(Duration.ofNanos(System.nanoTime() - start)) > 0) {
      try {
        Thread.sleep(POLL_INTERVAL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for etcd", e);
      }
      answer = question.get();
    }
    return answer;
  }

  /**
   * Returns the body of a page, or an empty string if the member does not respond or responds with
   * an error.
   */
  private static String read(String url) {
    try {
      var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Connection", "close");
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), UTF_8);
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return "";
    }
  }
}
