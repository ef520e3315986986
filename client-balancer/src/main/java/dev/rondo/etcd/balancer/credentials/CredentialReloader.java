package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks the credential files of a connection periodically, and updates the connection's bundle
 * when they change.
 *
 * <p>Trusted certificates and the client certificate are reloaded independently, so that a broken
 * key does not delay a new CA. The interval starts when a check has ended, so checks never overlap.
 * Each one is a task that the executors run after the previous one, so the fields need no lock.
 */
public final class CredentialReloader {
  private static final Logger log = ConnectionLog.get();

  private final CredentialBundle bundle;
  private final Duration interval;
  private final Scheduler scheduler;
  private final Executor readExecutor;
  private final Consumer<ConnectionEvent> onReloaded;
  private final Set<String> problems = new HashSet<>(); // those already logged
  private @Nullable FileBacked<List<X509Certificate>> trusted;
  private @Nullable FileBacked<Identity> identity;
  private volatile boolean isStopped;

  /**
   * Creates a reloader for files that were read before.
   *
   * @param trusted the trusted certificates; null for the JDK's trust store
   * @param identity the client certificate and its key; null if there is none
   * @param readExecutor reads the files, which blocks
   * @param onReloaded called after the bundle was updated
   */
  public CredentialReloader(
      @Nullable FileBacked<List<X509Certificate>> trusted,
      @Nullable FileBacked<Identity> identity,
      CredentialBundle bundle,
      Duration interval,
      Scheduler scheduler,
      Executor readExecutor,
      Consumer<ConnectionEvent> onReloaded) {
    this.trusted = trusted;
    this.identity = identity;
    this.bundle = bundle;
    this.interval = interval;
    this.scheduler = scheduler;
    this.readExecutor = readExecutor;
    this.onReloaded = onReloaded;
  }

  /**
   * Checks the files immediately, because the settings may be older than the connection, and then
   * after each interval.
   */
  public void start() {
    readExecutor.execute(this::reloadAndScheduleNext);
  }

  /** Starts no further check. Called on any thread. */
  public void stop() {
    isStopped = true;
  }

  private void reloadAndScheduleNext() {
    if (isStopped) {
      return;
    }
    try {
      reloadIfChanged();
    } finally {
      scheduleNext();
    }
  }

  private void scheduleNext() {
    scheduler.after(interval, () -> readExecutor.execute(this::reloadAndScheduleNext));
  }

  private void reloadIfChanged() {
    Set<String> found = new HashSet<>();
    FileBacked<List<X509Certificate>> trustedNow = reread(trusted, found);
    FileBacked<Identity> identityNow = reread(identity, found);
    // a file may have been written again with the same contents
    boolean isNews =
        !Objects.equals(value(trustedNow), value(trusted))
            || !Objects.equals(value(identityNow), value(identity));
    if (!isNews || updateBundle(trustedNow, identityNow, found)) {
      trusted = trustedNow;
      identity = identityNow;
    }
    warn(found);
  }

  private static <T> @Nullable T value(@Nullable FileBacked<T> files) {
    return files == null ? null : files.value();
  }

  /**
   * Returns the current contents of the files, or the previous ones if the files cannot be used.
   */
  private static <T> @Nullable FileBacked<T> reread(
      @Nullable FileBacked<T> before, Set<String> found) {
    if (before == null) {
      return null;
    }
    try {
      return before.reload();
    } catch (IllegalArgumentException e) {
      found.add(Objects.requireNonNull(e.getMessage()));
      return before;
    }
  }

  /** Returns whether the bundle was updated. */
  private boolean updateBundle(
      @Nullable FileBacked<List<X509Certificate>> trustedNow,
      @Nullable FileBacked<Identity> identityNow,
      Set<String> found) {
    try {
      bundle.reload(
          trustedNow == null ? List.of() : trustedNow.value(),
          identityNow == null ? null : identityNow.value());
    } catch (IllegalArgumentException e) {
      found.add(Objects.requireNonNull(e.getMessage()));
      return false;
    }
    onReloaded.accept(event(trustedNow, identityNow));
    return true;
  }

  private static ConnectionEvent event(
      @Nullable FileBacked<List<X509Certificate>> trusted,
      @Nullable FileBacked<Identity> identity) {
    return new ConnectionEvent.CredentialsReloaded(
        Optional.ofNullable(trusted).map(files -> files.value().size()).orElse(0),
        Optional.ofNullable(identity).map(files -> certificate(files.value().certificate())));
  }

  private static ClientCertificate certificate(X509Certificate certificate) {
    return new ClientCertificate(
        certificate.getSubjectX500Principal().getName(), certificate.getNotAfter().toInstant());
  }

  private void warn(Set<String> found) {
    for (String problem : found) {
      if (problems.add(problem)) {
        log.warn("credentials are kept as they were, and looked at again: {}", problem);
      }
    }
    if (found.isEmpty()) {
      problems.clear();
    }
  }
}
