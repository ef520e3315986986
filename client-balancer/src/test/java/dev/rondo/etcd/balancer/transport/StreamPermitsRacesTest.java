package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.transport.CallAttempt.Kind;
import dev.rondo.etcd.testing.run.FullRun;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Test;

/**
 * Lincheck runs random operations concurrently, and checks that a single thread could have produced
 * the same results.
 */
@FullRun.Heavy
@Param(name = "attempt", gen = IntGen.class, conf = "0:2")
public class StreamPermitsRacesTest {
  private static final List<CallAttempt> ATTEMPTS =
      Stream.of(Kind.READ, Kind.WRITE, Kind.STREAM).map(StreamPermitsTest::attempt).toList();

  private final StreamPermits permits = new StreamPermits(4); // 3 for probes, 1 for attempts

  @Test
  void acquiringAndReleasingAreAtomic() {
    new ModelCheckingOptions()
        .iterations(20)
        .invocationsPerIteration(50)
        .actorsBefore(2)
        .actorsPerThread(2)
        .actorsAfter(3)
        .check(getClass());
  }

  @Operation
  public boolean acquire(@Param(name = "attempt") int attempt) {
    return permits.acquire(ATTEMPTS.get(attempt));
  }

  @Operation
  public boolean release(@Param(name = "attempt") int attempt) {
    return permits.release(ATTEMPTS.get(attempt));
  }

  @Operation
  public boolean areTaken() {
    return permits.areTaken(Kind.READ);
  }
}
