package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.credentials.CredentialReloader;
import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The current TLS settings of a connection, their credentials, and the reloading of their files.
 * Thread-safe.
 *
 * <p>New settings get a new bundle, so a late reload of the previous files cannot undo them.
 */
final class ConnectionCredentials {
  private final Scheduler scheduler;
  private final Executor readExecutor;
  private final Consumer<ConnectionEvent> onReloaded;

  // written under the lock of this object
  private volatile @Nullable Tls tls;
  private volatile CredentialBundle bundle;

  /** Creates credentials from {@code tls}, which is null for the default of the scheme. */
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

  /** Returns the settings that the user gave last; null if there were none. */
  @Nullable Tls tls() {
    return tls;
  }

  CredentialBundle bundle() {
    return bundle;
  }

  /** Uses {@code next} for all handshakes from now on. Changes nothing if it throws. */
  synchronized void replace(Tls next) {
    bundle = next.bundle();
    tls = next;
    ConnectionLog.get().info("the TLS settings were replaced{}", describe(bundle.certificate()));
    startReloading();
  }

  /** Starts to check the files of the current settings, if they ask for that. */
  synchronized void startReloading() {
    if (tls != null && tls.reloadEvery().isPresent()) {
      var reloader = new CredentialReloader(tls.trusted(), tls.identity(), bundle, this::reloaded);
      // at once, because the settings may be older than the connection
      reload(reloader, bundle, tls.reloadEvery().orElseThrow());
    }
  }

  /** Repeats until {@code target} is replaced. The interval follows a check, so none overlap. */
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
