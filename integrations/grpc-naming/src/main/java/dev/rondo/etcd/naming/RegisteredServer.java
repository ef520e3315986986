package dev.rondo.etcd.naming;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import io.grpc.Server;
import java.time.Duration;

/**
 * A gRPC server that callers find in etcd. Close it to stop the server without a failed request.
 * Safe for use by many threads.
 */
public final class RegisteredServer implements AutoCloseable {
  private static final Duration CALLS_TIMEOUT = Duration.ofSeconds(10);

  private final Server server;
  private final ServiceRegistration<ServiceAddress> registration;
  private final Duration drainTime;

  RegisteredServer(
      Server server, ServiceRegistration<ServiceAddress> registration, Duration drainTime) {
    this.server = server;
    this.registration = registration;
    this.drainTime = drainTime;
  }

  /** Returns the registration, to see where it stands or to change its metadata. */
  public ServiceRegistration<ServiceAddress> registration() {
    return registration;
  }

  /** Does the same as {@link #close(Duration)}, with 10 seconds for calls in flight. */
  @Override
  public void close() {
    close(CALLS_TIMEOUT);
  }

  /**
   * Leaves the registry, goes on serving for the drain time, and then shuts the server down. If
   * etcd does not confirm the leave within the timeout of a call, the server stops all the same. An
   * interrupt stops it right after the leave.
   *
   * @param timeout how long calls may take that are still in flight after the drain time; then they
   *     are cancelled
   */
  public void close(Duration timeout) {
    try {
      registration.close();
      server.awaitTermination(
          NANOSECONDS.convert(drainTime), NANOSECONDS); // ends early if the server is gone
      server.shutdown().awaitTermination(NANOSECONDS.convert(timeout), NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      server.shutdownNow();
    }
  }

  @Override
  public String toString() {
    return "RegisteredServer[isShutdown="
        + server.isShutdown()
        + ", drainTime="
        + EtcdNaming.format(drainTime)
        + "]";
  }
}
