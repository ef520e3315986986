package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.coordination.mirror.QueueMirror;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Puts a contender's key into its queue, and repeats the put while its outcome is unknown. Confined
 * to the task loop ({@link Recipes#tasks}).
 */
final class QueueJoin {
  /** Receives the result. At most one method is called, once. */
  interface Owner {
    /** Called when the key exists. {@code place} completes once the queue has been read. */
    void onJoined(CompletableFuture<QueuePlace> place);

    /** Called when the key exists behind {@code keysAhead} others, which the mirror will list. */
    void onJoinedBehind(QueueMirror mirror, long keysAhead);

    /** Called if the key was to be put only into an empty queue, and the queue has a contender. */
    void onTaken();

    void onFailure(Throwable failure);
  }

  private final Recipes recipes;
  private final QueueKey own;
  private final QueueRole role;
  private final ContenderCalls calls;
  private final PlaceReader places;
  private final QueueReader queue;
  private final @Nullable QueueMirror mirror;
  private final Owner owner;
  private final Backoff backoff;
  private CompletableFuture<?> latestPut = CompletableFuture.completedFuture(null);

  /**
   * Creates a join that has not started yet.
   *
   * @param mirror null if the contender cannot wait on a mirror
   */
  QueueJoin(
      Recipes recipes,
      QueueKey own,
      ContenderCalls calls,
      PlaceReader places,
      @Nullable QueueMirror mirror,
      Owner owner) {
    this.recipes = recipes;
    this.own = own;
    this.role = own.role();
    this.calls = calls;
    this.places = places;
    this.queue = places.queue();
    this.mirror = mirror;
    this.owner = owner;
    this.backoff = new Backoff(recipes.scheduler());
  }

  /**
   * Starts to join.
   *
   * @param onlyIfFree whether to put the key only if no competing key exists
   */
  void start(boolean onlyIfFree) {
    if (onlyIfFree && !queue.isUncrowded()) {
      putIfReadAsFree();
    } else {
      put(onlyIfFree);
    }
  }

  /** Returns a future that completes once the result of the latest put has been handled. */
  CompletableFuture<?> latestPut() {
    return latestPut;
  }

  /**
   * Reads the queue, and joins it only if the read shows no contender. A condition on the range
   * makes every member load all foreign keys and their values while other writes wait, so the put
   * has that condition only if the range is known not to be crowded. If callers joined without any
   * check, the keys of failed attempts would make the next attempts fail too.
   */
  private void putIfReadAsFree() {
    var unused =
        queue
            .findContender()
            .whenComplete(
                (isTaken, thrown) -> {
                  if (thrown == null && isTaken) {
                    owner.onTaken();
                  } else if (thrown == null) {
                    put(/* onlyIfFree= */ queue.isUncrowded());
                  } else if (queue.shouldReadAgain(CompletionExceptions.unwrapped(thrown))) {
                    putIfReadAsFree();
                  } else {
                    owner.onFailure(CompletionExceptions.unwrapped(thrown));
                  }
                });
  }

  /**
   * Puts the key. The transaction also makes the {@linkplain QueueReader first read} of the queue,
   * or only counts the keys if there is a mirror.
   */
  private void put(boolean onlyIfFree) {
    if (calls.isOver()) {
      return;
    }
    List<Compare> conditions = new ArrayList<>(List.of(Compare.missing(own.key())));
    if (onlyIfFree) {
      conditions.add(Compare.missing(role.rivals()));
    }
    QueueMirror shared = onlyIfFree ? null : openMirror();
    List<Op> ops = new ArrayList<>();
    ops.add(Op.put(own.key(), role.value(), put -> put.lease(own.session().lease())));
    ops.addAll(
        shared == null
            ? places.readsAfterPut()
            : List.of(Op.get(role.rivals(), GetOptions::countOnly)));
    Txn txn =
        Txn.when(conditions.toArray(Compare[]::new))
            .then(ops.toArray(Op[]::new))
            .orElse(Op.get(role.rivals(), queue::limit), Op.get(own.key()));
    latestPut =
        calls
            .send(kv -> kv.with(settings -> settings.queueUpdate(true)).txn(txn))
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    putFailed(failure, onlyIfFree);
                  } else if (result.succeeded()) {
                    joined(result, shared);
                  } else {
                    conditionFailed(result);
                  }
                });
  }

  /** Returns the mirror of the queue, or null if the contender should watch the queue itself. */
  private @Nullable QueueMirror openMirror() {
    return mirror != null && !queue.isCrowded() && mirror.tryOpen(QueueReader.source(recipes, role))
        ? mirror
        : null;
  }

  private void joined(TxnResult result, @Nullable QueueMirror shared) {
    own.created(result.header().revision());
    if (shared == null) {
      owner.onJoined(places.afterPut(result));
    } else if (result.get(1).count() == 0) {
      owner.onFailure(places.ownKeyMissing());
    } else {
      owner.onJoinedBehind(shared, result.get(1).count() - 1);
    }
  }

  /**
   * Handles a transaction whose condition was false. Either an earlier attempt has already put the
   * contender's key, or the key was to be put only if the lock is free and other keys exist.
   */
  private void conditionFailed(TxnResult result) {
    List<KeyValue> existing = result.get(1).kvs();
    if (!existing.isEmpty()) {
      own.created(existing.get(0).createRevision());
      owner.onJoined(places.read());
    } else if (role.queue(result.get(0).kvs()).isEmpty()) {
      put(false); // the keys that were read are not contenders for this lock
    } else {
      owner.onTaken();
    }
  }

  private void putFailed(Throwable failure, boolean onlyIfFree) {
    if (failure instanceof CancellationException) { // the contender has left
      own.mayAppearLater();
    } else if (queue.shouldReadAgain(failure)) {
      own.mayExist();
      put(false); // finds the key if the put was applied
    } else if (failure instanceof OutcomeUnknownException known && isFinalAnswer(known.code())) {
      own.mayExist();
      owner.onFailure(failure);
    } else if (failure instanceof OutcomeUnknownException) {
      own.mayAppearLater();
      recipes.later(backoff.next(), () -> put(onlyIfFree)); // finds the key if the put was applied
    } else {
      if (failure instanceof EtcdException known && known.code() == Code.LEASE_NOT_FOUND) {
        own.session().end(Session.LEASE_GONE); // without waiting for a renewal to notice
      } else if (failure instanceof EtcdException known
          && known.code().category() == Code.Category.RETRY_LATER) {
        own.mayExist(); // a proxy may have retried, and an earlier attempt may have been applied
      }
      owner.onFailure(failure);
    }
  }

  /**
   * Returns whether this error means that the server has finished processing the request, and that
   * a retry would fail in the same way.
   */
  private static boolean isFinalAnswer(Code code) {
    return code == Code.NO_SPACE
        || code == Code.RESPONSE_TOO_LARGE
        || code == Code.PERMISSION_DENIED;
  }
}
