package dev.rondo.etcd.coordination.mirror;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Holds one {@link QueueMirror} for each lock that the contenders of a client are trying to
 * acquire. Confined to the client's task loop.
 */
public final class QueueMirrors {
  /** Includes the namespace separately, because a mirror stores its keys without the namespace. */
  private record QueueId(Bytes namespace, KeyRange keys) {}

  private final TaskLoop tasks;
  private final Map<QueueId, QueueMirror> mirrors = new HashMap<>();

  public QueueMirrors(TaskLoop tasks) {
    this.tasks = tasks;
  }

  /**
   * Counts a new contender for the queue {@code keys}, and returns the queue's mirror. The
   * contender must call {@link QueueMirror#leave} once its attempt has ended.
   */
  public QueueMirror enter(Bytes namespace, KeyRange keys) {
    QueueMirror mirror =
        mirrors.computeIfAbsent(
            new QueueId(namespace, keys),
            id -> new QueueMirror(tasks, keys, () -> mirrors.remove(id)));
    mirror.enter();
    return mirror;
  }

  /**
   * Starts a handover if the next contender in the queue {@code keys} waits on a mirror here.
   *
   * @param holder the key of an exclusive holder, which proves that all older keys are gone
   */
  public Optional<Handover> startHandover(Bytes namespace, KeyRange keys, Bytes holder) {
    return Optional.ofNullable(mirrors.get(new QueueId(namespace, keys)))
        .flatMap(mirror -> mirror.startHandover(holder));
  }
}
