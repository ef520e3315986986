package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.credentials.CredentialReloader;
import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a connection's current TLS settings and the credentials made from them, and periodically
 * reloads the TLS files. Thread-safe.
 *
 * <p>Each new set of settings gets its own {@link CredentialBundle}, so a reload of the previous
 * files that is still running cannot overwrite the new credentials.
 */
final class ConnectionCredentials {
  private final Scheduler scheduler;
  private final Executor readExecutor;
  private final Consumer<ConnectionEvent> onReloaded;

  // written under the lock of this object
  private volatile @Nullable Tls tls;
  private volatile CredentialBundle bundle;

  /**
   * Creates the credentials from {@code tls}, or the scheme's default credentials if it is null.
   */
  ConnectionCredentials(
      Endpoint.Scheme scheme,
      @Nullable Tls tls,
      Scheduler scheduler,
      Executor readExecutor,
      Consumer<ConnectionEvent> onReloaded) {
    this.tls = tls;
    this.bundle =
        scheme.isSecure()
            ? Objects.requireNonNullElse(tls, Tls.system()).bundle()
            : CredentialBundle.plaintext();
    this.scheduler = scheduler;
    this.readExecutor = readExecutor;
    this.onReloaded = onReloaded;
  }

  /** Returns the application's latest TLS settings, or null if it has not given any. */
  @Nullable Tls tls() {
    return tls;
  }

  CredentialBundle bundle() {
    return bundle;
  }

  /** Uses {@code next} for all future handshakes. If this method throws, nothing has changed. */
  synchronized void replace(Tls next) {
    bundle = NettyThreadLocals.removeAfter(next::bundle);
    tls = next;
    ConnectionLog.get().info("the TLS settings were replaced{}", describe(bundle.certificate()));
    startReloading();
  }

  /** Starts to check the TLS files for changes, if the current settings enable reloading. */
  synchronized void startReloading() {
    if (tls != null && tls.reloadEvery().isPresent()) {
      var reloader = new CredentialReloader(tls.trusted(), tls.identity(), bundle, this::reloaded);
      // Check immediately, because the files may have changed since the Tls object read them.
      reload(reloader, bundle, tls.reloadEvery().orElseThrow());
    }
  }

  /**
   * Checks the files repeatedly until {@code target} is replaced. Each interval starts when the
   * previous check has finished, so checks never overlap.
   */
  private void reload(CredentialReloader reloader, CredentialBundle target, Duration interval) {
    readExecutor.execute(
        () -> {
          if (bundle == target) {
            try {
              reloader.reloadIfChanged();
            } finally {
              scheduler.after(interval, () -> reload(reloader, target, interval));
            }
          }
        });
  }

  private void reloaded(ConnectionEvent.CredentialsReloaded event) {
    String trusted =
        event.trusted() == 0 ? "the JDK's trust store" : Integer.toString(event.trusted());
    ConnectionLog.get()
        .info(
            "the TLS files were reloaded; trusted certificates: {}{}",
            trusted,
            describe(event.identity()));
    onReloaded.accept(event);
  }

  private static String describe(Optional<ClientCertificate> certificate) {
    return certificate
        .map(
            own ->
                "; the client certificate "
                    + KeyText.of(Bytes.utf8(own.subject()))
                    + " is valid until "
                    + own.notAfter())
        .orElse("");
  }
}
