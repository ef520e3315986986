package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time what remains of acquisitions that have timed out during a stall. */
class UnansweredPutsTest extends TwoProcesses {
  private final RequestCounter transactions =
      RequestCounter.ofMessages(TxnRequest.class::isInstance);
  private final RequestCounter listings =
      RequestCounter.ofMessages(LeaseTimeToLiveRequest.class::isInstance);
  private boolean isListingDenied;

  /** etcd denies the listing if the lease has a key that the user may not read. */
  private final ClientInterceptor denial =
      new ClientInterceptor() {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
          ClientCall<Q, R> call = next.newCall(method, options);
          if (!isListingDenied || !method.getFullMethodName().endsWith("/LeaseTimeToLive")) {
            return call;
          }
          return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
              super.start(
                  new Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                      listener.onClose(
                          Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"),
                          trailers);
                    }
                  },
                  headers);
            }
          };
        }
      };

  private final CoordinationClient stalled =
      CoordinationClient.over(
              cluster.connect(
                  cluster.newProcess(),
                  Connection.builder()
                      .grpc(
                          GrpcTuning.builder()
                              .interceptor(transactions)
                              .interceptor(listings)
                              .interceptor(denial)
                              .build())))
          .withTtl(ofMinutes(1));
  private final HeldLock keepsSessionBusy = stalled.lock("busy").acquire(FOREVER);

  @BeforeEach
  void timeOutDuringAStall() {
    transactions.reset();
    cluster.members().forEach(SimulatedMember::freeze);
    for (int i = 0; i < 75; i++) {
      var unused = stalled.lock("locks/" + i).acquireAsync(ofMillis(200));
    }
    cluster.advance(ofSeconds(4));
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));
  }

  @Test
  void noKeyAndNoWatchRemainsAndTheSearchCostsFewRequests() {
    assertThat(kv.get(KeyRange.prefix("locks/")).kvs()).isEmpty();
    assertThat(cluster.members().stream().flatMap(member -> member.watchedKeys().stream()))
        .noneMatch(key -> key.startsWith("locks/"));

    cluster.advance(ofMinutes(11)); // the last search is scheduled within ten minutes
    assertThat(listings.count()).as("about 60 searches, and a scan for each TTL").isLessThan(80);
    listings.reset();
    cluster.advance(ofMinutes(10));
    assertThat(listings.count()).as("one for each TTL").isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1.2, false",
    "100, 12, false",
    "1200, 61, false",
    "0, 1.2, true",
    "1200, 61, true"
  })
  void aLatePutIsDeletedAndDoesNotEndTheSession(
      int secondsLate, double secondsToDeletion, boolean isListingDenied) {
    this.isListingDenied = isListingDenied;
    List<PutRequest> puts =
        transactions.messages().stream()
            .flatMap(sent -> ((TxnRequest) sent).getSuccessList().stream())
            .filter(RequestOp::hasRequestPut)
            .map(RequestOp::getRequestPut)
            .toList();
    PutRequest late = puts.get(0);
    cluster.advance(ofSeconds(secondsLate));

    kv.put(late.getKey().toStringUtf8(), "", put -> put.lease(LeaseId.of(late.getLease())));
    cluster.advance(ofMillis((long) (secondsToDeletion * 1000)));

    assertThat(kv.get(KeyRange.prefix("locks/")).kvs()).isEmpty();
    assertThat(keepsSessionBusy.isHeld()).isTrue();
  }
}
