package dev.rondo.etcd.balancer.internal;

import com.google.common.base.Throwables;
import java.util.List;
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
        .flatMap(first -> chain(first).stream())
        .filter(type::isInstance)
        .map(type::cast);
  }

  private static List<Throwable> chain(Throwable failure) {
    try {
      return Throwables.getCausalChain(failure);
    } catch (IllegalArgumentException cycle) {
      return List.of(failure); // user code may throw anything, and its call must still end
    }
  }
}
