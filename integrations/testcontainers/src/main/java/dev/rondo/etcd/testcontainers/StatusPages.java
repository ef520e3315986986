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

/** Asks a member about itself by HTTP, which needs no client and no shell in the image. */
final class StatusPages {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final int PAUSE_MILLIS = 50;

  private StatusPages() {}

  /** Returns whether the member has a leader, serves reads and has no alarm. */
  static boolean isHealthy(String endpoint) {
    return read(endpoint + "/health").contains("\"health\":\"true\"");
  }

  /** Returns whether the member takes itself for the leader. */
  static boolean isLeader(String endpoint) {
    return read(endpoint + "/metrics").lines().anyMatch("etcd_server_is_leader 1"::equals);
  }

  /** Repeats {@code question} until it has an answer; empty if there is none in time. */
  static <T> Optional<T> poll(Duration timeout, Supplier<Optional<T>> question) {
    long start = System.nanoTime();
    Optional<T> answer = question.get();
    while (answer.isEmpty() && timeout.compareTo(Duration.ofNanos(System.nanoTime() - start)) > 0) {
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for etcd", e);
      }
      answer = question.get();
    }
    return answer;
  }

  /** Returns an empty text if the member does not respond, or responds with an error. */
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
