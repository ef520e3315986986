package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which address a {@link ConnectionRace} tries next, and after which delay. The race
 * reports what happens to its lookups and tries, and asks for the {@link #nextStep}. The plan does
 * no I/O and sets no timers; {@code ConnectPlanTest} specifies it as a table of cases.
 *
 * <p>All times are in nanoseconds. Not thread-safe.
 */
final class ConnectPlan {
  static final long NEVER = Long.MAX_VALUE;

  static final ConnectFailure NOTHING_TO_TRY =
      ConnectFailure.of(FailureKind.OTHER, "all addresses of the host have already been tried");

  /** The purpose of a race, which determines the addresses that it tries. */
  enum Goal {
    /** Opens a connection that replaces all of the endpoint's connections. Tries all addresses. */
    SOLE_CONNECTION,
    /** Looks for an additional member. Tries only the most promising address. */
    FURTHER_MEMBER,
    /**
     * Looks for an additional member after the most promising address has failed. Tries the next
     * address in the rotation, even if that address is connected, because it may be a load
     * balancer.
     */
    NEXT_ADDRESS,
    /** Looks for an additional member, but only if the host has an address that was never tried. */
    NEW_ADDRESS
  }

  /**
   * What a race is for, and which additional tries it may make.
   *
   * @param triesPerAddress the most tries at the host's only address if the server there hangs
   * @param hasQuickSpares whether the race makes the {@link ConnectLimits#QUICK_SPARES}
   * @param hasEndlessSpares whether it then keeps making spare tries, because its timeout is long
   */
  record Terms(Goal goal, int triesPerAddress, boolean hasQuickSpares, boolean hasEndlessSpares) {
    static Terms ofSearch(Goal goal) {
      return new Terms(goal, 1, /* hasQuickSpares= */ false, /* hasEndlessSpares= */ false);
    }
  }

  /** What a race does next. */
  enum Step {
    /** Start the try that {@link #startTry} returns. */
    TRY,
    /** Pass the last known addresses to {@link #fallBack}, because the lookup is slow. */
    FALL_BACK,
    /** Look up the host, and call {@link #lookupStarted}. */
    LOOK_UP
  }

  /** The reason for a try. */
  enum Kind {
    /** The first try at an address. */
    FIRST,
    /** A load balancer may have routed the first try at the only address to a frozen member. */
    REPEAT,
    /**
     * The other tries may be stuck, for example in a proxy or at an outdated address. Spare tries
     * follow a new lookup, and run until the next lookup. Their failures do not count: a proxy may
     * reject a spare try only because it allows one connection for each client.
     */
    SPARE
  }

  /** One try, which is waiting for its turn or running. */
  static final class Entry {
    private final SocketAddress address;
    private final Kind kind;
    private boolean isLastKnown;

    private Entry(SocketAddress address, Kind kind, boolean isLastKnown) {
      this.address = address;
      this.kind = kind;
      this.isLastKnown = isLastKnown;
    }

    SocketAddress address() {
      return address;
    }

    /** Returns whether the address is a last known address that DNS has not confirmed since. */
    boolean isLastKnown() {
      return isLastKnown;
    }

    boolean isSpare() {
      return kind == Kind.SPARE;
    }
  }

  private final Terms terms;
  private final AddressRotation rotation;
  private final LongPredicate isConnected;
  private final LongSupplier clock;
  private final Queue<Entry> waiting = new ArrayDeque<>();
  private final List<Entry> running = new ArrayList<>();

  // when each step is due
  private long tryAt;
  private long fallBackAt = NEVER;
  private long lookUpAt;

  private int lookups; // each lookup after the first is for spare tries
  private long lookupStartedAt;
  private boolean expectsAddresses = true; // if so, the race continues although it has no tries
  private boolean isAnswered; // whether DNS has returned addresses during this race
  private int repeats; // how many repeats follow if a try hangs
  private @Nullable ConnectFailure failure; // the most informative failure so far

  /**
   * Creates a plan whose first step is a lookup.
   *
   * @param isConnected tests whether the client is connected to the member with an ID
   * @param clock returns the time since the race was created
   */
  ConnectPlan(
      Terms terms, AddressRotation rotation, LongPredicate isConnected, LongSupplier clock) {
    this.terms = terms;
    this.rotation = rotation;
    this.isConnected = isConnected;
    this.clock = clock;
  }

  Step nextStep() {
    if (!waiting.isEmpty() && tryAt <= Math.min(fallBackAt, lookUpAt)) {
      return Step.TRY;
    }
    return fallBackAt <= lookUpAt ? Step.FALL_BACK : Step.LOOK_UP;
  }

  /** Returns the delay before the {@link #nextStep}: 0 if it is due, or {@link #NEVER}. */
  long delay() {
    long dueAt = nextStep() == Step.TRY ? tryAt : Math.min(fallBackAt, lookUpAt);
    return dueAt == NEVER ? NEVER : Math.max(0, dueAt - clock.getAsLong());
  }

  /** Returns why the race has failed, or empty if it continues. */
  Optional<ConnectFailure> failure() {
    return expectsAddresses || hasMainTries()
        ? Optional.empty()
        : Optional.of(failure == null ? NOTHING_TO_TRY : failure);
  }

  /** Returns whether a try that has started is still wanted. If not, the race cancels the try. */
  boolean isRunning(Entry entry) {
    return running.contains(entry);
  }

  /** Returns the next try, which counts as running from now on. */
  Entry startTry() {
    Entry entry = waiting.remove();
    running.add(entry);
    Entry next = waiting.peek();
    boolean isRepeat = next != null && next.kind == Kind.REPEAT;
    tryAt = in(isRepeat ? ConnectLimits.REPEAT_DELAY : ConnectLimits.NEXT_ADDRESS_DELAY);
    return entry;
  }

  /** Records that a try has had no response for {@link ConnectLimits#HANG_TIME}. */
  void tryHangs(Entry entry) {
    for (; repeats > 0 && !entry.isSpare(); repeats--) {
      waiting.add(new Entry(entry.address, Kind.REPEAT, entry.isLastKnown));
      tryAt = in(0);
    }
  }

  /**
   * Records that a try has failed, so that the next try starts immediately. If all last known
   * addresses have failed while DNS may still answer, the host may have moved. The race then waits
   * for the answer, and tries those addresses again meanwhile.
   */
  void tryFailed(Entry entry, ConnectFailure why) {
    running.remove(entry);
    tryAt = in(0);
    if (entry.isSpare()) {
      return;
    }
    if (failure == null || why.weight() >= failure.weight()) {
      failure = why;
    }
    if (expectsAddresses && !hasMainTries()) {
      expectsAddresses = clock.getAsLong() - lookupStartedAt < ConnectLimits.DNS_FAILING_AFTER;
      fallBackAt = in(ConnectLimits.LAST_KNOWN_DELAY);
    }
  }

  /**
   * Records that the race waits for a lookup, and drops the spare tries of the previous lookup.
   *
   * @param age how long the lookup has been unanswered already, because races share their lookups
   * @param hasConfirmedMember whether DNS has confirmed a connection of the endpoint. The search
   *     then waits longer for DNS. Otherwise, a slow DNS server that rotates its addresses would
   *     make the search add and drop members endlessly.
   */
  void lookupStarted(long age, boolean hasConfirmedMember) {
    drop(Entry::isSpare);
    lookups++;
    lookupStartedAt = clock.getAsLong() - age;
    boolean canWait = hasConfirmedMember && terms.goal() != Goal.SOLE_CONNECTION;
    fallBackAt =
        lookupStartedAt
            + (canWait ? ConnectLimits.DNS_FAILING_AFTER : ConnectLimits.LAST_KNOWN_DELAY);
    if (terms.hasQuickSpares() && lookups <= ConnectLimits.QUICK_SPARES) {
      lookUpAt = in(ConnectLimits.QUICK_SPARE_DELAY);
    } else {
      lookUpAt = terms.hasEndlessSpares() ? in(ConnectLimits.DEFAULT_TIMEOUT) : NEVER;
    }
  }

  /**
   * Plans tries at the last known addresses while the lookup is pending. If none may be used, asks
   * again later, because the client may have learned the cluster ID by then.
   */
  void fallBack(List<SocketAddress> lastKnown) {
    if (lastKnown.isEmpty()) {
      fallBackAt = in(ConnectLimits.DNS_FAILING_AFTER);
    } else {
      fallBackAt = NEVER;
      add(lastKnown, /* areLastKnown= */ true);
    }
  }

  /** Plans tries at the answer's addresses, which replace or confirm the last known addresses. */
  void lookupAnswered(List<SocketAddress> addresses) {
    lookupEnded();
    drop(entry -> entry.isLastKnown && !addresses.contains(entry.address));
    waiting.removeIf(entry -> !addresses.contains(entry.address)); // they would delay a spare try
    entries().forEach(entry -> entry.isLastKnown = false);
    add(addresses, /* areLastKnown= */ false);
    isAnswered = true;
  }

  /** Plans tries at the last known addresses, unless the race has fallen back to them already. */
  void lookupFailed(List<SocketAddress> lastKnown) {
    if (fallBackAt != NEVER) {
      fallBack(lastKnown);
    }
    lookupEnded();
  }

  /** Records that a lookup has left no address to try, not even a last known address. */
  void lookupFoundNothing(ConnectFailure why) {
    lookupEnded();
    drop(Entry::isLastKnown);
    if (!isAnswered) {
      failure = why;
    }
  }

  private void lookupEnded() {
    expectsAddresses = false;
    fallBackAt = NEVER;
  }

  private void add(List<SocketAddress> addresses, boolean areLastKnown) {
    rotation.update(addresses);
    if (!isAnswered && !(areLastKnown && hasMainTries())) {
      failure = null;
      if (addresses.size() > 1) {
        repeats = 0;
      } else if (!hasMainTries()) {
        repeats = Math.min(terms.triesPerAddress(), ConnectLimits.MAX_TRIES_PER_ADDRESS) - 1;
      }
      for (SocketAddress address : choose(addresses)) {
        addUnless(entry -> !entry.isSpare(), new Entry(address, Kind.FIRST, areLastKnown));
      }
    }
    if (lookups > 1) {
      for (SocketAddress address : addresses) {
        addUnless(
            entry -> entry.isSpare() || waiting.contains(entry),
            new Entry(address, Kind.SPARE, areLastKnown));
      }
    }
    tryAt = in(0);
  }

  /** Adds an entry, unless an entry with the same address makes it unnecessary. */
  private void addUnless(Predicate<Entry> replacesIt, Entry added) {
    if (entries().filter(replacesIt).noneMatch(entry -> entry.address.equals(added.address))) {
      waiting.add(added);
    }
  }

  private List<SocketAddress> choose(List<SocketAddress> addresses) {
    if (terms.goal() != Goal.SOLE_CONNECTION && hasMainTries()) {
      return List.of(); // DNS has confirmed the one address that the search is trying
    }
    return switch (terms.goal()) {
      case SOLE_CONNECTION -> addresses;
      case FURTHER_MEMBER -> List.of(rotation.mostPromising(isConnected));
      case NEXT_ADDRESS -> List.of(rotation.next());
      case NEW_ADDRESS -> rotation.hasUntried() ? List.of(rotation.next()) : List.of();
    };
  }

  /** Returns whether any try other than a spare try is waiting or running. */
  private boolean hasMainTries() {
    return entries().anyMatch(entry -> !entry.isSpare());
  }

  private Stream<Entry> entries() {
    return Stream.concat(running.stream(), waiting.stream());
  }

  private void drop(Predicate<Entry> isObsolete) {
    running.removeIf(isObsolete);
    waiting.removeIf(isObsolete);
  }

  private long in(long delay) {
    return clock.getAsLong() + delay;
  }
}
