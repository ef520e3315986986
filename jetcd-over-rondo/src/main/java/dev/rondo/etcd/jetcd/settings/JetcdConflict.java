package dev.rondo.etcd.jetcd.settings;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the real jetcd is on the class path together with the bridge. Both have the same
 * class names, so the order of the jars decides whose classes are loaded.
 *
 * <p>If jetcd comes first, the application never calls the bridge. To detect that case too, this
 * class is registered as a gRPC name resolver provider. gRPC calls {@link #isAvailable} on all
 * providers when jetcd creates its first channel. This provider then runs the check, and always
 * answers that it is not available.
 */
public final class JetcdConflict extends NameResolverProvider {
  /**
   * Whether the conflict has been logged. It is logged only once, however many clients are created.
   */
  private static final AtomicBoolean IS_LOGGED = new AtomicBoolean();

  /**
   * Throws an {@link IllegalStateException} with advice if jetcd is on the class path. If the copy
   * of jetcd is bundled in another library and hidden by the bridge's classes, this method only
   * logs a warning, because the user may be unable to remove it.
   */
  public static void requireNone() {
    Optional<JetcdCopy> copy = JetcdCopy.find();
    if (copy.isPresent() && !copy.get().isHidden()) {
      throw new IllegalStateException(copy.get().advice());
    }
    copy.ifPresent(JetcdConflict::report);
  }

  /**
   * Logs a conflict instead of throwing, because an exception here would break every gRPC client in
   * the application.
   */
  @Override
  protected boolean isAvailable() {
    JetcdCopy.find().ifPresent(JetcdConflict::report);
    return false;
  }

  private static void report(JetcdCopy copy) {
    if (IS_LOGGED.getAndSet(true)) {
      return;
    }
    Logger log = LoggerFactory.getLogger(JetcdConflict.class);
    if (!log.isErrorEnabled()) { // SLF4J has no logging backend.
      System.getLogger(JetcdConflict.class.getName())
          .log(copy.isHidden() ? Level.WARNING : Level.ERROR, copy.advice());
    } else if (copy.isHidden()) {
      log.warn(copy.advice());
    } else {
      log.error(copy.advice());
    }
  }

  @Override
  protected int priority() {
    return 0;
  }

  @Override
  public String getDefaultScheme() {
    return "jetcd-over-rondo";
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
    return null;
  }
}
