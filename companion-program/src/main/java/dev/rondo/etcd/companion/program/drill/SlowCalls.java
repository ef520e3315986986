package dev.rondo.etcd.companion.program.drill;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Counts how many of one client's calls went to a slow member. Each method counts by itself, or
 * many quick writes to the leader would hide the slow reads.
 */
final class SlowCalls {
  /** So few say nothing: they may be a rare method, or a test whether the member has recovered. */
  private static final int ALWAYS_ALLOWED = 2;

  private record MethodShare(String method, long slow, long all) {
    MethodShare plus(MethodShare other) {
      return new MethodShare(method, slow + other.slow, all + other.all);
    }

    boolean counts() {
      return slow > ALWAYS_ALLOWED;
    }

    double percent() {
      return 100.0 * slow / all;
    }
  }

  private final Map<String, MethodShare> shares = new TreeMap<>();

  void add(String method, boolean isSlow) {
    shares.merge(method, new MethodShare(method, isSlow ? 1 : 0, 1), MethodShare::plus);
  }

  boolean exceed(int percent) {
    return worst().filter(share -> share.counts() && share.percent() > percent).isPresent();
  }

  /** Describes the method that decides the verdict, such as {@code 12 of 36 Range}. */
  Optional<String> describe() {
    return worst().map(share -> share.slow() + " of " + share.all() + " " + share.method());
  }

  private Optional<MethodShare> worst() {
    return shares.values().stream()
        .max(Comparator.comparing(MethodShare::counts).thenComparingDouble(MethodShare::percent));
  }
}
