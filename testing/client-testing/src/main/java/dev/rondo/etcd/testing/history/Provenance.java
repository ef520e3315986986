package dev.rondo.etcd.testing.history;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the operation that wrote a value or a revision. It uses the values that operations write
 * and the revisions of acknowledged writes. For writes of unknown outcome, it uses the responses
 * that show their values.
 */
final class Provenance {
  private record Value(String key, String value) {}

  /** A response that shows a state of a key. */
  private record Evidence(CompletedOperation witness, KeyState entry) {
    @Override
    public String toString() {
      return witness + " shows " + entry;
    }
  }

  private final long baseline;
  private final Set<Long> otherRevisions;
  private final Map<Value, RecordedOperation> byValue = new HashMap<>();
  private final Map<Long, CompletedOperation> confirmed = new HashMap<>();
  private final Map<Long, RecordedOperation> discovered = new HashMap<>();
  private final Map<RecordedOperation, Evidence> evidence = new HashMap<>(); // if discovered

  Provenance(long baseline, List<RecordedOperation> calls, Set<Long> otherRevisions) {
    this.otherRevisions = otherRevisions;
    this.baseline = baseline;
    for (var call : calls) {
      call.operation().parts().forEach(part -> index(part, call));
    }
  }

  private void index(Operation part, RecordedOperation call) {
    if (!(part instanceof Operation.Put put)) {
      return;
    }
    var other = byValue.putIfAbsent(new Value(put.key(), put.value()), call);
    if (other != null && !other.equals(call)) {
      throw new IllegalArgumentException(
          "each value must be of one operation, but " + part + " is of " + other + " and " + call);
    }
  }

  /** Returns all keys that the history writes. */
  Set<String> keys() {
    return byValue.keySet().stream().map(Value::key).collect(toSet());
  }

  /** Returns the operation that wrote {@code keyState}, if it is part of the history. */
  Optional<RecordedOperation> writerOf(KeyState keyState) {
    return keyState.modRevision() <= baseline
        ? Optional.empty()
        : Optional.ofNullable(find(keyState));
  }

  private @Nullable RecordedOperation find(KeyState keyState) {
    return byValue.get(new Value(keyState.key(), keyState.value()));
  }

  /** Returns whether a revision is known to have changed no key of the history. */
  boolean isOfOtherKeys(long revision) {
    return otherRevisions.contains(revision);
  }

  /** Returns the acknowledged write of a revision. */
  Optional<CompletedOperation> confirmedAt(long revision) {
    return Optional.ofNullable(confirmed.get(revision));
  }

  /** Returns the write of unknown outcome that has this revision, according to a response. */
  Optional<RecordedOperation> discoveredAt(long revision) {
    return Optional.ofNullable(discovered.get(revision));
  }

  /** Returns whether a response shows a value of {@code call}, whose outcome is unknown. */
  boolean isDiscovered(RecordedOperation call) {
    return evidence.containsKey(call);
  }

  /** Evaluates all responses. Returns the first contradiction, if there is one. */
  Optional<String> learn(List<CompletedOperation> replies) {
    for (var operation : replies) {
      var other =
          operation.writes() ? confirmed.putIfAbsent(operation.revision(), operation) : null;
      if (other != null) {
        return Optional.of(other + " and " + operation + " wrote at the same revision");
      }
    }
    for (var reply : replies) {
      for (var keyState : new ArrayList<>(reply.result().entries().toList())) {
        var objection = learn(new Evidence(reply, keyState));
        if (objection.isPresent()) {
          return objection;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> learn(Evidence seen) {
    var keyState = seen.entry();
    if (keyState.modRevision() <= baseline) {
      return Optional.empty(); // the replay knows the initial state
    }
    if (keyState.modRevision() > seen.witness().revision()) {
      return Optional.of(seen + ", which is later than its own revision");
    }
    var writer = find(keyState);
    if (writer == null) {
      return Optional.of(seen + ", which nobody wrote");
    }
    if (writer.began() > seen.witness().call().ended()) {
      return Optional.of(seen + ", and ended before the write of it began: " + writer);
    }
    if (writer.outcome() instanceof OperationOutcome.Answered answered) {
      return answered.answer().revision() == keyState.modRevision()
          ? Optional.empty()
          : Optional.of(seen + ", which was written at another revision: " + writer);
    }
    return writer.isUnknown()
        ? discover(writer, seen)
        : Optional.of(seen + ", which failed without being applied: " + writer);
  }

  private Optional<String> discover(RecordedOperation writer, Evidence seen) {
    long revision = seen.entry().modRevision();
    var rival = confirmed.get(revision);
    if (rival != null) {
      return Optional.of(
          seen + ", which is of " + writer + ", but another wrote at that revision: " + rival);
    }
    var before = evidence.putIfAbsent(writer, seen);
    if (before != null && before.entry().modRevision() != revision) {
      return Optional.of(seen + " and " + before + ", so this was applied twice: " + writer);
    }
    var other = discovered.putIfAbsent(revision, writer);
    if (other != null && !other.equals(writer)) {
      return Optional.of(
          seen + " and " + evidence.get(other) + ", which are two writes at one revision");
    }
    return Optional.empty();
  }
}
