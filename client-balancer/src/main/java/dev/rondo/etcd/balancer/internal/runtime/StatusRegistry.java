package dev.rondo.etcd.balancer.internal.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Keeps track of a connection's objects of one kind, such as its watches, so that their statuses
 * can be listed for monitoring. Each kind has its own subclass, because the connection looks up
 * shared objects by class. Thread-safe.
 *
 * @param <T> the type of the tracked objects
 * @param <S> the type of their status
 */
public abstract class StatusRegistry<T, S> {
  private final Set<T> entries = Collections.synchronizedSet(new LinkedHashSet<>());
  private final Function<T, Optional<S>> status;

  /** Creates a registry that lists the entries for which {@code status} is not empty. */
  protected StatusRegistry(Function<T, Optional<S>> status) {
    this.status = status;
  }

  /** Adds an entry, unless it is already registered. */
  public final void add(T entry) {
    entries.add(entry);
  }

  /** Removes an entry, if it is registered. */
  public final void remove(T entry) {
    entries.remove(entry);
  }

  /** Returns the statuses of the entries, in the order in which the entries were added. */
  public final List<S> list() {
    return entries().stream().map(status).flatMap(Optional::stream).toList();
  }

  /** Returns a copy of the entries, in the order in which they were added. */
  public final List<T> entries() {
    return new ArrayList<>(entries);
  }
}
