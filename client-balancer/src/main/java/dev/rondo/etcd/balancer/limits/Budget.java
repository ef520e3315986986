package dev.rondo.etcd.balancer.limits;

import java.util.function.LongSupplier;

/** A token bucket, which allows a burst and then a steady rate. Thread-safe. */
public final class Budget {
  /**
   * The size and the rate of a budget.
   *
   * @param burst the tokens at the start, and the most that time brings back
   * @param period the time on the budget's clock in which one token comes back
   * @param max the most that can be {@linkplain #earn earned}
   */
  public record Terms(int burst, long period, int max) {
    public Terms(int burst, long period) {
      this(burst, period, burst);
    }
  }

  private final Terms terms;
  private final LongSupplier clock;

  // guarded by this
  private long saved; // a period for each token
  private long updatedAt;

  /** Creates a full budget. Its clock may count anything that only grows, such as reads. */
  public Budget(Terms terms, LongSupplier clock) {
    this.terms = terms;
    this.clock = clock;
    this.saved = terms.burst() * terms.period();
    this.updatedAt = clock.getAsLong();
  }

  /** Returns the whole tokens that are left; negative if the budget is overdrawn. */
  public synchronized int tokens() {
    return (int) Math.floorDiv(refill(), terms.period());
  }

  /** Takes a token if there is one. */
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

  /** Returns the time until there is a token. */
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
