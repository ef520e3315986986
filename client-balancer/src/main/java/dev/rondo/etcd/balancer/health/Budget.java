package dev.rondo.etcd.balancer.health;

import java.util.function.LongSupplier;

/**
 * A token bucket that rate-limits an action: it allows an initial burst, and then a steady rate.
 * Thread-safe.
 */
public final class Budget {
  /**
   * The capacity and the refill rate of a budget.
   *
   * @param burst the initial number of tokens, and the level up to which time alone refills the
   *     budget
   * @param period how far the budget's clock must advance to add one token
   * @param max the level up to which {@link #earn} can raise the budget
   */
  public record Terms(int burst, long period, int max) {
    public Terms(int burst, long period) {
      this(burst, period, burst);
    }
  }

  private final Terms terms;
  private final LongSupplier clock;

  // guarded by this
  private long saved; // the balance, in clock units: one token is worth one period
  private long updatedAt;

  /**
   * Creates a budget with {@code burst} tokens. The clock need not measure time: it may be any
   * counter that never decreases, such as the number of completed reads.
   */
  public Budget(Terms terms, LongSupplier clock) {
    this.terms = terms;
    this.clock = clock;
    this.saved = terms.burst() * terms.period();
    this.updatedAt = clock.getAsLong();
  }

  /** Returns the number of whole tokens left, which is negative if the budget is overdrawn. */
  public synchronized int tokens() {
    return (int) Math.floorDiv(refill(), terms.period());
  }

  /** Takes a token if one is available, and returns whether it did. */
  public synchronized boolean trySpend() {
    boolean hasToken = tokens() > 0;
    spend(hasToken ? 1 : 0);
    return hasToken;
  }

  /** Takes tokens, even if that overdraws the budget. */
  public synchronized void spend(int tokens) {
    saved = refill() - tokens * terms.period();
  }

  public synchronized void earn(int tokens) {
    saved = Math.min(refill() + tokens * terms.period(), terms.max() * terms.period());
  }

  /** Returns the time until a token is available, or 0 if one is available now. */
  public synchronized long untilToken() {
    return Math.max(0, terms.period() - refill());
  }

  private long refill() {
    long now = clock.getAsLong();
    saved = Math.max(saved, Math.min(saved + now - updatedAt, terms.burst() * terms.period()));
    updatedAt = now;
    return saved;
  }
}
