package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a budget is spent and refilled. */
class BudgetTest {
  private long now;
  private final Budget budget = new Budget(new Budget.Terms(2, 10, 5), () -> now);

  @Test
  void allowsABurstAndThenItsRate() {
    assertThat(List.of(budget.trySpend(), budget.trySpend(), budget.trySpend()))
        .containsExactly(true, true, false);

    now += 14;

    assertThat(List.of(budget.trySpend(), budget.trySpend())).containsExactly(true, false);
    assertThat(budget.untilToken()).isEqualTo(6);
  }

  @Test
  void timeRefillsTokensOnlyUpToTheBurstSize() {
    budget.spend(1);

    now += 1_000;

    assertThat(budget.tokens()).isEqualTo(2);
  }

  @Test
  void earnedTokensStayUpToTheMaximum() {
    budget.earn(100);

    now += 1_000;

    assertThat(budget.tokens()).isEqualTo(5);
  }

  @Test
  void aNegativeBalanceIsRefilledBeforeATokenIsAvailable() {
    budget.spend(4);

    now += 19;

    assertThat(budget.tokens()).isEqualTo(-1);
    assertThat(budget.untilToken()).isEqualTo(11);
  }
}
