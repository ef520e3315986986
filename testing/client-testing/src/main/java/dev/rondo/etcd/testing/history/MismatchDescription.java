package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/** Describes how a response differs from the expected one. */
final class MismatchDescription {
  private MismatchDescription() {}

  static String between(CompletedOperation operation, Result expected, Provenance provenance) {
    var shown = without(operation.result(), expected);
    var missing = without(expected, operation.result());
    var sentences = new LinkedHashSet<String>(); // one write may explain several entries
    sentences.add(
        operation.result() instanceof Result.Get
            ? reads(operation, shown, missing)
            : operation.result() + ", where it had to be: " + expected);
    var differing = new LinkedHashSet<>(shown);
    differing.addAll(missing);
    for (var keyState : differing) {
      provenance
          .writerOf(keyState)
          .ifPresent(
              writer ->
                  sentences.add(keyState.key() + "=" + keyState.value() + " is of " + writer));
    }
    return String.join("\n", sentences);
  }

  private static String reads(
      CompletedOperation operation, List<KeyState> shown, List<KeyState> missing) {
    if (shown.isEmpty() && missing.isEmpty()) {
      return operation.result() + ", which is not in order";
    }
    return "found "
        + (shown.isEmpty() ? "no " + keys(missing) : shown)
        + ", where at its revision there was "
        + (missing.isEmpty() ? "no " + keys(shown) : missing);
  }

  private static String keys(List<KeyState> entries) {
    return String.join(" and no ", entries.stream().map(KeyState::key).toList());
  }

  private static List<KeyState> without(Result result, Result other) {
    var rest = new ArrayList<>(result.entries().toList());
    rest.removeAll(other.entries().toList());
    return rest;
  }
}
