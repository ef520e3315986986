package dev.rondo.etcd.balancer.internal.observed;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What a connection holds of one kind, such as its watches, for listing it. Each kind has a
 * subclass, by which the connection shares its instance. Safe for use by many threads.
 *
 * @param <T> what is held
 * @param <S> its status
 */
public abstract class StatusRegistry<T, S> {
  private final Set<T> entries = Collections.synchronizedSet(new LinkedHashSet<>());
  private final Function<T, Optional<S>> status;

  /** Creates a registry that lists the entries for which {@code status} is not empty. */
  protected StatusRegistry(Function<T, Optional<S>> status) {
    this.status = status;
  }

  /** Adds an entry, unless it is there. */
  public final void add(T entry) {
    entries.add(entry);
  }

  /** Removes an entry, if it is there. */
  public final void remove(T entry) {
    entries.remove(entry);
  }

  /** Returns the status of each entry, the oldest first. */
  public final List<S> list() {
    return new ArrayList<>(entries).stream().map(status).flatMap(Optional::stream).toList();
  }
}
