package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.common.exception.EtcdException;
import io.grpc.Status;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** The notes of one round. Safe for use by many threads. */
final class Notebook {
  private static final String NO_LEASE = "etcdserver: requested lease not found";

  private final Map<String, Note> notes = Collections.synchronizedMap(new LinkedHashMap<>());
  private volatile RoundStep step = RoundStep.OPEN;

  void begin(RoundStep next) {
    step = next;
  }

  /** Makes a call, waits for it without a limit, and returns its result unless it has failed. */
  <T> Optional<T> call(
      String name, Topic topic, Supplier<CompletableFuture<T>> call, Function<T, Object> text) {
    RoundStep started = step;
    add(new Note(name, topic, started, Note.CallState.PENDING, "", ""));
    try {
      T result = call.get().join();
      add(new Note(name, topic, started, Note.CallState.SUCCEEDED, "" + text.apply(result), ""));
      return Optional.of(result);
    } catch (CompletionException e) {
      String failure = describe(e.getCause());
      // That is the right response to a second revoke.
      boolean isResult = topic == Topic.REVOKE && failure.endsWith(NO_LEASE);
      Note.CallState state = isResult ? Note.CallState.SUCCEEDED : Note.CallState.FAILED;
      add(new Note(name, topic, started, state, failure, "(" + e.getCause().getMessage() + ")"));
      return Optional.empty();
    }
  }

  /** Notes whether something is true that should be. */
  void check(String name, Topic topic, boolean isTrue, Object detail) {
    Note.CallState state = isTrue ? Note.CallState.SUCCEEDED : Note.CallState.FAILED;
    add(new Note(name, topic, step, state, "", isTrue ? "" : detail.toString()));
  }

  void callbacks(String name, Topic topic, Set<String> heard) {
    add(new Note(name, topic, step, Note.CallState.SUCCEEDED, String.join(", ", heard), ""));
  }

  private void add(Note note) {
    notes.put(note.name(), note);
  }

  List<Note> notes() {
    return List.copyOf(notes.values());
  }

  /** Describes a failure by its class and code, and by its text if that is etcd's. */
  static String describe(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    String text = Objects.toString(status.getDescription(), failure.getMessage());
    Object code = failure instanceof EtcdException etcd ? etcd.getErrorCode() : status.getCode();
    return failure.getClass().getSimpleName()
        + " "
        + code
        + (text != null && text.matches("etcdserver: .*|context deadline exceeded")
            ? " " + text
            : "");
  }
}
