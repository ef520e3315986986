package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.OutcomeUnknownException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports the steps of one {@link MembershipChange}, including those whose response was lost. That
 * is common: a member that removes itself may stop before it responds.
 */
final class MembershipSteps {
  /** The steps, in their usual order. */
  enum StepKind {
    ADD,
    PROMOTE,
    REMOVE
  }

  private final Consumer<MembershipEvent> listener;
  private final Set<StepKind> reported = EnumSet.noneOf(StepKind.class);
  private final Map<StepKind, Function<List<Member>, Optional<MembershipEvent>>> taken =
      new EnumMap<>(StepKind.class);

  MembershipSteps(Consumer<MembershipEvent> listener) {
    this.listener = listener;
  }

  /**
   * Takes a step.
   *
   * @param call returns the members after the step
   * @param event returns the event if a member list shows the step
   */
  void take(
      StepKind kind,
      Supplier<List<Member>> call,
      Function<List<Member>, Optional<MembershipEvent>> event) {
    List<Member> members;
    try {
      members = call.get();
    } catch (OutcomeUnknownException e) {
      taken.put(kind, event);
      throw e;
    }
    taken.put(kind, event);
    confirm(members);
  }

  /** Reports the steps that {@code members} show, each only once. */
  void confirm(List<Member> members) {
    taken.forEach(
        (kind, event) -> event.apply(members).ifPresent(shown -> reportOnce(kind, shown)));
  }

  boolean isReported(StepKind kind) {
    return reported.contains(kind);
  }

  /** Reports a step, unless this change has reported it already. */
  void reportOnce(StepKind kind, MembershipEvent event) {
    if (reported.add(kind)) {
      listener.accept(event);
    }
  }
}
