package dev.rondo.etcd.balancer.connect;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Detects an endpoint URL with the wrong scheme: {@code http} for a server that expects TLS, or
 * {@code https} for a plaintext server.
 *
 * <p>In both cases the server closes the connection without responding. But so does a port
 * forwarder, such as Docker's, in front of a member that is still starting. To tell these apart,
 * the probe opens a separate socket, sends only the first bytes of the other protocol, and checks
 * whether the server responds in that protocol.
 *
 * <p>Runs in gRPC's synchronization context, except for the socket I/O.
 */
final class SchemeProbe {
  /** An empty ClientHello, to which a TLS server responds with an alert. */
  private static final byte[] TLS_HELLO = {22, 3, 1, 0, 4, 1, 0, 0, 0};

  private static final int TLS_ALERT = 21; // the record type, in the first byte of a TLS record

  /**
   * The HTTP/2 connection preface with an empty SETTINGS frame, to which an HTTP/2 server responds
   * with its own SETTINGS frame.
   */
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII);

  private static final int HTTP2_SETTINGS = 4; // the frame type, in the fourth byte of a frame

  private final Endpoint endpoint;
  private final KnownHost host;
  private final Scheduler scheduler;
  private final Executor blockingExecutor;
  private long nextProbe;
  private volatile boolean isSchemeWrong;

  SchemeProbe(Endpoint endpoint, KnownHost host, Scheduler scheduler, Executor blockingExecutor) {
    this.endpoint = endpoint;
    this.host = host;
    this.scheduler = scheduler;
    this.blockingExecutor = blockingExecutor;
    this.nextProbe = scheduler.nanoTime();
  }

  /**
   * Returns whether the last completed probe has found that the server uses the other scheme. Also
   * starts a new probe in the background, at most once per {@link
   * ConnectLimits#SCHEME_PROBE_INTERVAL}.
   */
  boolean isSchemeWrong() {
    long now = scheduler.nanoTime();
    if (now - nextProbe >= 0) {
      nextProbe = now + ConnectLimits.SCHEME_PROBE_INTERVAL;
      List<SocketAddress> addresses = host.addresses();
      blockingExecutor.execute(
          () -> isSchemeWrong = addresses.stream().anyMatch(this::speaksOtherScheme));
    }
    return isSchemeWrong;
  }

  private boolean speaksOtherScheme(SocketAddress address) {
    boolean triesTls = !endpoint.scheme().isSecure();
    int timeoutMillis = (int) Duration.ofNanos(ConnectLimits.SCHEME_PROBE_TIMEOUT).toMillis();
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoTimeout(timeoutMillis);
      socket.connect(address, timeoutMillis);
      socket.getOutputStream().write(triesTls ? TLS_HELLO : HTTP2_PREFACE);
      byte[] response = socket.getInputStream().readNBytes(4);
      return response.length == 4
          && (triesTls ? response[0] == TLS_ALERT : response[3] == HTTP2_SETTINGS);
    } catch (IOException e) {
      return false; // the server has not responded in the other protocol either
    }
  }
}
