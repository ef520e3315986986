package dev.rondo.etcd.companion.program;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects what is wrong with the settings, so that one start tells all of it. */
final class Findings {
  private final Set<String> refusals = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  void refuse(String reason) {
    refusals.add(reason);
  }

  /** Runs a step that refuses a setting by throwing an {@link IllegalArgumentException}. */
  void check(Runnable step) {
    try {
      step.run();
    } catch (IllegalArgumentException e) {
      refuse(String.valueOf(e.getMessage()));
    }
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Throws an {@link IllegalArgumentException} with a line for each refusal, if there is one. */
  void throwIfRefused() {
    if (!refusals.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", refusals));
    }
  }
}
