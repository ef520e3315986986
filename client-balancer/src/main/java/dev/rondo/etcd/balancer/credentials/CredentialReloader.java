package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.files.Identity;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the certificate and key files of a connection again, and updates the connection's {@link
 * CredentialBundle} if they have changed.
 *
 * <p>The trusted CAs and the client certificate are reloaded independently, so that a broken key
 * does not block a new CA. Must be used by one thread at a time.
 */
public final class CredentialReloader {
  private static final Logger log = ConnectionLog.get();

  private final CredentialBundle bundle;
  private final Consumer<? super ConnectionEvent.CredentialsReloaded> onReloaded;
  private final Set<String> problems = new HashSet<>(); // already logged, so not logged again
  private @Nullable FileBacked<List<X509Certificate>> trusted;
  private @Nullable FileBacked<Identity> identity;

  /**
   * Creates a reloader for files that have already been read once.
   *
   * @param trusted the trusted certificates; null for the JDK's trust store
   * @param identity the client certificate and its key; null if there is none
   * @param onReloaded is called after each update of the bundle
   */
  public CredentialReloader(
      @Nullable FileBacked<List<X509Certificate>> trusted,
      @Nullable FileBacked<Identity> identity,
      CredentialBundle bundle,
      Consumer<? super ConnectionEvent.CredentialsReloaded> onReloaded) {
    this.trusted = trusted;
    this.identity = identity;
    this.bundle = bundle;
    this.onReloaded = onReloaded;
  }

  /**
   * Reads the files, and updates the bundle if they have changed. If the new files cannot be used,
   * logs a warning and keeps the previous certificates. Blocks while it reads.
   */
  public void reloadIfChanged() {
    Set<String> found = new HashSet<>();
    FileBacked<List<X509Certificate>> trustedNow = reread(trusted, found);
    FileBacked<Identity> identityNow = reread(identity, found);
    // Compare the parsed values, because a rewritten file may hold the same certificates.
    boolean hasChanged =
        !Objects.equals(value(trustedNow), value(trusted))
            || !Objects.equals(value(identityNow), value(identity));
    List<X509Certificate> certificates = trustedNow == null ? List.of() : trustedNow.value();
    if (!hasChanged || updateBundle(certificates, value(identityNow), found)) {
      trusted = trustedNow;
      identity = identityNow;
    }
    warn(found);
  }

  private static <T> @Nullable T value(@Nullable FileBacked<T> files) {
    return files == null ? null : files.value();
  }

  /**
   * Returns the current contents of the files. If the files cannot be used, adds the reason to
   * {@code found} and returns the previous contents.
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
      List<X509Certificate> trustedNow, @Nullable Identity identityNow, Set<String> found) {
    try {
      bundle.reload(trustedNow, identityNow);
    } catch (IllegalArgumentException e) {
      found.add(Objects.requireNonNull(e.getMessage()));
      return false;
    }
    onReloaded.accept(
        new ConnectionEvent.CredentialsReloaded(trustedNow.size(), bundle.certificate()));
    return true;
  }

  private void warn(Set<String> found) {
    for (String problem : found) {
      if (problems.add(problem)) {
        log.warn(
            "cannot reload the TLS files; keeping the current ones and retrying: {}. The client"
                + " loads the files once they are valid",
            problem);
      }
    }
    if (found.isEmpty()) {
      problems.clear();
    }
  }
}
