package dev.rondo.etcd.integration.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a time to live or a margin either works, or is refused where it is given. */
class TimeToLiveTest {
  @RegisterExtension static final CompanionExtension server = CompanionExtension.members(1);

  private final Etcd etcd = Etcd.builder().endpoints(server.endpoints()).build();

  @AfterEach
  void close() {
    etcd.close();
  }

  @ParameterizedTest
  @CsvSource({
    "PT0.5S, at least 1 s, 500 ms",
    "PT0.999999999S, at least 1 s, 999.999999 ms",
    "PT0S, at least 1 s, 0 s",
    "PT-1S, at least 1 s, -1 s",
    "PT2500000H0.001S, at most 2500000 h, 2500000 h 1 ms",
    "PT9223372036854775807S, at most 2500000 h, 2562047788015215 h 30 min 7 s"
  })
  void allMethodsRejectAnInvalidTtlWithTheSameMessage(Duration ttl, String limit, String printed) {
    List<ThrowingCallable> methods =
        List.of(
            () -> etcd.coordination().withTtl(ttl),
            () -> etcd.coordination().group("a", ttl).join("me", ""),
            () -> etcd.coordination().session(ttl),
            () -> etcd.leases().grant(ttl),
            () -> etcd.leases().keep(ttl),
            () -> etcd.leases().selfHealing(ttl));

    for (ThrowingCallable method : methods) {
      assertThatIllegalArgumentException()
          .isThrownBy(method)
          .withMessage("ttl must be " + limit + ", but was " + printed);
    }
  }

  @ParameterizedTest
  @CsvSource({"PT30S, PT30S", "PT30.001S, PT31S", "P365D, P365D", "PT2500000H, PT2500000H"})
  void aLockTtlIsRoundedUpToWholeSeconds(Duration ttl, Duration granted) {
    try (HeldLock held = etcd.coordination().withTtl(ttl).lock("a").tryAcquire().orElseThrow()) {
      LeaseId lease = etcd.kv().get(KeyRange.prefix("a/")).kvs().get(0).lease();

      assertThat(etcd.leases().timeToLive(lease).orElseThrow().granted()).isEqualTo(granted);
      assertThat(held.confirm()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PT-0.001S, 'margin must not be negative, but was -1 ms'",
    "PT10.001S, 'margin must be at most 10 s, a third of the granted TTL, but was 10.001 s'",
    "PT1H, 'margin must be at most 10 s, a third of the granted TTL, but was 1 h'"
  })
  void aRefusedMarginLeavesNoLease(Duration margin, String message) {
    List<LeaseId> before = etcd.leases().list();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> etcd.coordination().session(Duration.ofSeconds(30), margin))
        .withMessage(message);

    assertThat(etcd.leases().list()).isSubsetOf(before);
  }

  @ParameterizedTest
  @CsvSource({"PT30S, PT0S", "PT30S, PT10S", "PT29.5S, PT10S"})
  void acceptsAMarginOfUpToAThirdOfTheGrantedTtl(Duration ttl, Duration margin) {
    try (Session session = etcd.coordination().session(ttl, margin)) {
      assertThat(session.isAlive()).isTrue();
    }
  }
}
