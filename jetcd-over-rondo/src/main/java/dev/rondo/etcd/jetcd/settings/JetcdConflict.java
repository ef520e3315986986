package dev.rondo.etcd.jetcd.settings;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
  /** What only jetcd has, since version 0.7 and before. */
  private static final List<String> CLASSES =
      List.of("/io/etcd/jetcd/impl/ClientImpl.class", "/io/etcd/jetcd/ClientImpl.class");

  /** Throws an {@link IllegalStateException} that says what to do, if jetcd is there. */
  public static void requireNone() {
    find()
        .ifPresent(
            problem -> {
              throw new IllegalStateException(problem);
            });
  }

  private static Optional<String> find() {
    return CLASSES.stream()
        .map(JetcdConflict.class::getResource)
        .filter(Objects::nonNull)
        .findAny()
        .map(JetcdConflict::problem);
  }

  private static String problem(URL found) {
    return """
    jetcd and jetcd-over-rondo are both on the class path and have the same classes, so this \
    program may not run on Rondo (found %s). Remove the dependency on io.etcd:jetcd-core. Where \
    another one brings it (mvn dependency:tree -Dincludes=io.etcd), add \
    <exclusion><groupId>io.etcd</groupId><artifactId>*</artifactId></exclusion>, or in Gradle \
    exclude(group = "io.etcd")"""
        .formatted(found);
  }

  /** Logs instead of throwing, which would break every gRPC client of the program. */
  @Override
  protected boolean isAvailable() {
    find().ifPresent(JetcdConflict::report);
    return false;
  }

  private static void report(String problem) {
    Logger log = LoggerFactory.getLogger(JetcdConflict.class);
    if (log.isErrorEnabled()) {
      log.error(problem);
    } else { // SLF4J has no provider
      System.getLogger(JetcdConflict.class.getName()).log(System.Logger.Level.ERROR, problem);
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
