package dev.rondo.etcd.testing.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The writes of unknown outcome that no response shows. Each may explain a gap, which is a revision
 * without a known write.
 *
 * <p>Writes are equivalent if they differ only in values that no response shows and no condition
 * compares. Of equivalent writes, only the first one is offered.
 */
final class Candidates {
  private final Observations observations;
  private final ConditionIndex conditionIndex;
  private final List<Long> gaps;
  private final Map<String, BitSet> puts = new HashMap<>(); // by key, the gaps that may be a put
  private final Map<String, BitSet> deletes = new HashMap<>();
  private final Map<Operation, EquivalentWrites> byShape = new LinkedHashMap<>();
  private final Map<RecordedOperation, EquivalentWrites> byCall = new HashMap<>();

  /** Finds the candidates in {@code calls}, which are sorted by start. */
  Candidates(
      List<RecordedOperation> calls,
      List<Long> gaps,
      Provenance provenance,
      Observations observations,
      ConditionIndex conditionIndex) {
    this.observations = observations;
    this.conditionIndex = conditionIndex;
    this.gaps = gaps;
    for (var call : calls) {
      if (call.isUnknown() && !provenance.isDiscovered(call) && mayWrite(call.operation())) {
        add(call);
      }
    }
  }

  private static boolean mayWrite(Operation operation) {
    return operation.parts().anyMatch(part -> !(part instanceof Operation.Get));
  }

  private void add(RecordedOperation call) {
    var shape = shape(call.operation());
    var equivalentWrites =
        byShape.computeIfAbsent(shape, same -> new EquivalentWrites(fitting(same)));
    equivalentWrites.calls.add(call);
    byCall.put(call, equivalentWrites);
  }

  private Operation shape(Operation operation) {
    if (operation instanceof Operation.Put put) {
      return conditionIndex.areAbout(put.key(), put.value())
          ? put
          : new Operation.Put(put.key(), "", put.previous());
    }
    if (operation instanceof Operation.Txn txn) {
      return new Operation.Txn(txn.conditions(), shapes(txn.then()), shapes(txn.otherwise()));
    }
    return operation;
  }

  private List<Operation> shapes(List<Operation> operations) {
    return operations.stream().map(this::shape).toList();
  }

  private BitSet fitting(Operation shape) {
    var fitting = new BitSet();
    var keysPut = new HashSet<String>();
    for (var part : shape.parts().toList()) {
      if (part instanceof Operation.Put put) {
        keysPut.add(put.key());
        fitting.or(puts.computeIfAbsent(put.key(), this::fittingPuts));
      } else if (part instanceof Operation.Delete delete) {
        for (var key : observations.keys(delete.keys())) {
          fitting.or(deletes.computeIfAbsent(key, this::fittingDeletes));
        }
      }
    }
    for (int i = 0; i < gaps.size(); i++) {
      if (!keysPut.containsAll(observations.createdAt(gaps.get(i)))) {
        fitting.clear(i);
      }
    }
    return fitting;
  }

  private BitSet fittingPuts(String key) {
    var fitting = new BitSet();
    for (int i = 0; i < gaps.size(); i++) {
      fitting.set(i, observations.allowPut(key, gaps.get(i)));
    }
    return fitting;
  }

  private BitSet fittingDeletes(String key) {
    var fitting = new BitSet();
    for (int i = 0; i < gaps.size(); i++) {
      fitting.set(i, observations.allowDelete(key, gaps.get(i)));
    }
    return fitting;
  }

  /** Returns the candidates that may explain the gap with this index. */
  List<EquivalentWrites> fitting(int gap) {
    return byShape.values().stream()
        .filter(equivalentWrites -> equivalentWrites.fitting.get(gap))
        .toList();
  }

  /**
   * Removes those writes from {@code spent} that are not needed any more: for all gaps from {@code
   * gap} on that they may explain, enough equivalent writes that began by {@code time} are left.
   */
  void forget(Set<RecordedOperation> spent, int gap, long time) {
    for (var call : List.copyOf(spent)) {
      var equivalentWrites = byCall.get(call);
      if (equivalentWrites == null || equivalentWrites.suffice(gap, time, spent)) {
        spent.remove(call);
      }
    }
  }

  /** Removes a write permanently. */
  void remove(RecordedOperation call) {
    var equivalentWrites = byCall.remove(call);
    if (equivalentWrites != null) {
      equivalentWrites.calls.remove(call);
    }
  }

  /** Returns the number of remaining candidates. */
  int size() {
    return byCall.size();
  }

  /** Equivalent candidates. */
  static final class EquivalentWrites {
    private final List<RecordedOperation> calls = new ArrayList<>(); // sorted by start
    private final BitSet fitting; // the indexes of the gaps that they may explain

    private EquivalentWrites(BitSet fitting) {
      this.fitting = fitting;
    }

    /** Returns a write that began by {@code time} and is not in {@code spent}. */
    Optional<RecordedOperation> next(long time, Set<RecordedOperation> spent) {
      for (var call : calls) {
        if (call.began() > time) {
          break;
        }
        if (!spent.contains(call)) {
          return Optional.of(call);
        }
      }
      return Optional.empty();
    }

    /** Returns whether enough writes are left for all gaps from {@code gap} on. */
    private boolean suffice(int gap, long time, Set<RecordedOperation> spent) {
      int places = fitting.get(gap, Math.max(gap, fitting.length())).cardinality();
      return places
          == calls.stream()
              .takeWhile(call -> call.began() <= time)
              .filter(call -> !spent.contains(call))
              .limit(places)
              .count();
    }
  }
}
