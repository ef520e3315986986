package dev.rondo.etcd.companion.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final int MIB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(8 * MIB);

  @Test
  void reservesAQuarterOfTheBudgetForSmallMessages() {
    assertThat(budget.open().takeForRequest(6 * MIB)).isTrue();

    assertThat(budget.open().takeForRequest(100_000)).isFalse();
    assertThat(budget.open().takeForResponse(100_000)).isFalse();
    assertThat(budget.open().takeForRequest(10_000)).isTrue();
    assertThat(budget.open().takeForResponse(10_000)).isTrue();
  }

  @Test
  void aLargeBodyInSmallChunksCannotUseTheReserveForSmallMessages() {
    var account = budget.open();

    while (account.takeForRequest(1024)) {
      assertThat(budget.used()).isLessThanOrEqualTo(6 * MIB);
    }
  }

  @Test
  void responsesLargerThanTheBudgetAreSentOneAtATime() {
    var first = budget.open();
    assertThat(first.takeForResponse(100 * MIB)).isTrue();
    assertThat(budget.open().takeForResponse(100 * MIB)).isFalse();

    first.releaseResponse(100 * MIB);

    assertThat(budget.open().takeForResponse(100 * MIB)).isTrue();
  }

  @Test
  void allowsATinyResponseEvenIfTheBudgetIsExhausted() {
    for (int i = 0; i < 8 * 1024; i++) {
      assertThat(budget.open().takeForRequest(1024)).isTrue();
    }

    assertThat(budget.open().takeForRequest(1)).isFalse();
    assertThat(budget.open().takeForResponse(500)).isTrue();
  }

  @Test
  void aClosedAccountHoldsNothing() {
    var account = budget.open();
    account.takeForResponse(MIB);

    account.close();

    account.releaseResponse(MIB);
    assertThat(account.takeForResponse(1)).isFalse();
    assertThat(budget.used()).isZero();
  }
}
