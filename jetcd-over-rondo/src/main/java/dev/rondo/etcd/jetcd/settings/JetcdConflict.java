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
 * Finds jetcd itself on the class path, where the order of the jars decides whose classes are used.
 *
 * <p>If jetcd comes first, no code of this module is called. So this class is also a name resolver
 * that is never available: gRPC asks all of them when jetcd makes its first channel.
 */
public final class JetcdConflict extends NameResolverProvider {
  /** Whether the copy has been logged, which is enough for all clients. */
  private static final AtomicBoolean IS_LOGGED = new AtomicBoolean();

  /**
   * Throws an {@link IllegalStateException} that says what to do, if jetcd is there. A copy inside
   * of a library is only logged if our classes hide it, because it may not be removable.
   */
  public static void requireNone() {
    Optional<JetcdCopy> copy = JetcdCopy.find();
    if (copy.isPresent() && !copy.get().isHidden()) {
      throw new IllegalStateException(copy.get().advice());
    }
    copy.ifPresent(JetcdConflict::report);
  }

  /** Logs instead of throwing, which would break every gRPC client of the program. */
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
    if (!log.isErrorEnabled()) { // SLF4J has no provider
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
