package dev.rondo.etcd.balancer.internal;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Searches the cause chain of an exception. */
public final class Causes {
  private Causes() {}

  /**
   * Returns all exceptions of the given type in the cause chain of {@code failure}, including
   * {@code failure} itself. The outermost exception comes first.
   */
  public static <T extends Throwable> Stream<T> ofType(Class<T> type, @Nullable Throwable failure) {
    return Stream.ofNullable(failure)
        .flatMap(first -> Stream.iterate(first, Objects::nonNull, Throwable::getCause))
        .filter(type::isInstance)
        .map(type::cast);
  }
}
