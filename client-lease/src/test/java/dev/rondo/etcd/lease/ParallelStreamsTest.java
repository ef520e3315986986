package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.RenewerFixture.DUE;
import static dev.rondo.etcd.lease.RenewerFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.FakeLeaseServer.FakeLeaseStream;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the client uses parallel streams when renewals queue up at a follower. */
class ParallelStreamsTest {
  private static final int LEASES = 200;

  private final RenewerFixture given = new RenewerFixture();
  private final FakeLeaseServer server = given.server;
  private final List<KeptLeaseHandle> leases =
      LongStream.rangeClosed(1, LEASES).mapToObj(LeaseId::of).map(given::keep).toList();

  @BeforeEach
  void letRenewalsQueue() {
    server.maxParallel = 10;
    server.silence();
    given.advance(DUE);
  }

  private List<LeaseId> inOpenStreams() {
    return server.open().stream().flatMap(stream -> stream.requests.stream()).toList();
  }

  @Test
  void queuedRenewalsAreSpreadOverAsManyStreamsAsTheServerAllows() {
    assertThat(server.open()).hasSize(10).allMatch(stream -> stream.requests.size() == LEASES / 10);
    assertThat(inOpenStreams()).doesNotHaveDuplicates();
  }

  @Test
  void ifAProxyRefusesAStreamTheOthersTakeItsRenewals() {
    server.open().get(9).end(FakeLeaseServer.failure(Code.UNAVAILABLE));
    given.run();

    assertThat(server.fakeLeaseStreams).hasSize(10);
    assertThat(inOpenStreams()).hasSize(LEASES).doesNotHaveDuplicates();
  }

  @Test
  void aLeaseThatIsRefusedEndsOnlyItsOwnStream() {
    List<FakeLeaseStream> before = server.open();

    before.get(0).end(FakeLeaseServer.failure(Code.PERMISSION_DENIED));
    given.run();

    assertThat(server.open()).containsAll(before.subList(1, 10));
    assertThat(inOpenStreams()).hasSize(LEASES).doesNotHaveDuplicates();
  }

  @Test
  void allStreamsFailOverFromAnUnresponsiveMember() {
    List<FakeLeaseStream> silent = server.open();
    server.silent.clear();

    given.advance(TTL.dividedBy(3));

    assertThat(silent).allMatch(stream -> stream.isOver);
    assertThat(leases).allMatch(lease -> lease.status().remaining().equals(TTL));
  }

  @Test
  void closesStreamsThatAreNoLongerNeeded() {
    server.silent.clear();
    for (FakeLeaseStream stream : server.open()) {
      List.copyOf(stream.requests).forEach(id -> stream.answer(id, 12));
    }

    leases.stream().skip(1).forEach(KeptLeaseHandle::release);
    given.advance(TTL.multipliedBy(2));

    assertThat(server.open()).hasSize(1);
  }
}
