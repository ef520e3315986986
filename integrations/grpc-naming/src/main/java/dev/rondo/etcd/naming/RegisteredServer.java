package dev.rondo.etcd.naming;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import io.grpc.Server;
import java.time.Duration;

/**
 * The handle of a gRPC server that is registered in etcd. Close this handle, instead of shutting
 * the server down directly, to stop the server without failing requests. Thread-safe.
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

  /**
   * Returns the server's registration, with which you can check whether the server is currently
   * registered, or change its metadata.
   */
  public ServiceRegistration<ServiceAddress> registration() {
    return registration;
  }

  /**
   * Stops the server gracefully like {@link #close(Duration)}, and gives calls in flight 10 s to
   * complete.
   */
  @Override
  public void close() {
    close(CALLS_TIMEOUT);
  }

  /**
   * Stops the server gracefully. This method blocks while it takes three steps:
   *
   * <ol>
   *   <li>It removes the server from the registry. If etcd does not confirm the removal within the
   *       etcd client's call timeout, the shutdown continues anyway.
   *   <li>It lets the server keep serving for the {@linkplain EtcdNaming#withDrainTime drain time},
   *       so that callers can notice the removal.
   *   <li>It shuts the server down, and waits for calls in flight.
   * </ol>
   *
   * <p>If the thread is interrupted, the server is stopped immediately after the first step.
   *
   * @param timeout how long to wait in the last step, before the remaining calls are cancelled
   */
  public void close(Duration timeout) {
    try {
      registration.close();
      // Waits for the drain time, but returns early if the server has terminated.
      server.awaitTermination(NANOSECONDS.convert(drainTime), NANOSECONDS);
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
        + DurationText.of(drainTime)
        + "]";
  }
}
