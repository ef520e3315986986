package dev.rondo.etcd.balancer.internal;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks into the causes of failures. */
public final class Causes {
  private Causes() {}

  /** Returns those of {@code failure} and its causes that have this type, the outermost first. */
  public static <T extends Throwable> Stream<T> ofType(Class<T> type, @Nullable Throwable failure) {
    return Stream.ofNullable(failure)
        .flatMap(first -> Stream.iterate(first, Objects::nonNull, Throwable::getCause))
        .filter(type::isInstance)
        .map(type::cast);
  }
}
