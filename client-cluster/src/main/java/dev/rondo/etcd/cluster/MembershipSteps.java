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
 * Reports each completed step of one {@link MembershipChange} to the listener, at most once.
 *
 * <p>A step is reported as soon as a member list shows its effect, so the listener also learns of
 * steps whose response was lost. Lost responses are common, because a member that handles its own
 * removal may shut down before it responds.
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
   * Performs a step and reports it. If the outcome of the request is unknown, this method rethrows
   * the exception, and a later {@link #confirm} reports the step if it turns out to have been
   * applied.
   *
   * @param call sends the request, and returns the updated member list
   * @param event given a member list, returns the event to report if the list shows the step's
   *     effect, and otherwise empty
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

  /**
   * Reports each attempted step whose effect is visible in {@code members}, unless that step has
   * already been reported.
   */
  void confirm(List<Member> members) {
    taken.forEach(
        (kind, event) -> event.apply(members).ifPresent(shown -> reportOnce(kind, shown)));
  }

  boolean isReported(StepKind kind) {
    return reported.contains(kind);
  }

  /** Passes {@code event} to the listener, unless a step of this kind has already been reported. */
  void reportOnce(StepKind kind, MembershipEvent event) {
    if (reported.add(kind)) {
      listener.accept(event);
    }
  }
}
