package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.simulation.FakeCalls;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * A fake cluster of three members that renews leases, on fake time. By default, it answers every
 * renewal immediately and in order. A new stream goes to the first member that the client is not
 * avoiding.
 */
final class FakeLeaseServer extends FakeCalls {
  static final Endpoint A = Endpoint.parse("http://a:2379");
  static final Endpoint B = Endpoint.parse("http://b:2379");
  static final Endpoint C = Endpoint.parse("http://c:2379");

  /** A renewal that the server has received, and its arrival time. */
  record Received(LeaseId id, Duration at) {}

  final List<FakeLeaseStream> fakeLeaseStreams = new ArrayList<>();
  final List<Received> received = new ArrayList<>();
  final Set<Endpoint> silent = new HashSet<>();
  final Set<LeaseId> gone = new HashSet<>();

  /**
   * Renewing one of these leases fails the stream, as if the etcd user had no write permission for
   * some of the lease's keys.
   */
  final Set<LeaseId> refused = new HashSet<>();

  /**
   * A renewal of one of these leases is never answered, and blocks all later renewals on the same
   * stream.
   */
  final Set<LeaseId> blocking = new HashSet<>();

  /**
   * Whether the server behaves like etcd's gRPC proxy. The proxy renews each lease on its own
   * schedule, after every third of the TTL, and checks every 500 ms which renewals are due. Only
   * when it renews a lease does it answer the requests that have arrived for that lease since the
   * previous renewal.
   */
  boolean isProxy;

  /**
   * How long the server needs for each renewal, as a leader with a slow disk does. The renewals of
   * a stream wait for each other.
   */
  Duration renewalTime = Duration.ZERO;

  boolean isConnected = true;
  boolean isReady = true;
  int maxParallel = 1;
  boolean reportsOutage;
  long ttl = 12;
  private final FakeTime time;

  /**
   * Creates a server whose client takes its random numbers, such as those for jitter, from {@code
   * fractions}.
   */
  FakeLeaseServer(FakeTime time, DoubleSupplier fractions) {
    super(new ExecutorScheduler(time, time::nanoTime, drawing(fractions)), List.of(A, B, C));
    this.time = time;
  }

  private static Random drawing(DoubleSupplier fractions) {
    return new Random(1) {
      @Override
      public double nextDouble() {
        return fractions.getAsDouble();
      }
    };
  }

  static EtcdException failure(Code code) {
    return EtcdException.of(
        code, WriteOutcome.NOT_APPLIED, new EtcdException.Call("test", null, 1), "broken", null);
  }

  List<LeaseId> renewals() {
    return received.stream().map(Received::id).toList();
  }

  List<FakeLeaseStream> open() {
    return fakeLeaseStreams.stream().filter(fakeLeaseStream -> !fakeLeaseStream.isOver).toList();
  }

  /** Returns the newest open stream. */
  FakeLeaseStream stream() {
    return open().get(open().size() - 1);
  }

  void silence() {
    silent.addAll(List.of(A, B, C));
  }

  /** One keep-alive stream. This class also plays the member that serves the stream. */
  final class FakeLeaseStream implements RpcStream<LeaseKeepAliveRequest> {
    final Endpoint endpoint;
    final List<LeaseId> requests = new ArrayList<>();
    boolean isOver;
    String cancelled = "";
    private final Executor executor;
    private final StreamListener<LeaseKeepAliveResponse> listener;
    // In proxy mode, the number of unanswered requests for each lease.
    private final Map<LeaseId, Integer> waiting = new HashMap<>();
    private final Set<LeaseId> renewed = new HashSet<>(); // the leases that the proxy is renewing
    private boolean isBlocked;
    private long busyUntil; // in nanoseconds of elapsed time; see renewalTime

    FakeLeaseStream(
        Endpoint endpoint, Executor executor, StreamListener<LeaseKeepAliveResponse> listener) {
      this.endpoint = endpoint;
      this.executor = executor;
      this.listener = listener;
    }

    void answer(LeaseId id, long seconds) {
      LeaseKeepAliveResponse answer =
          LeaseKeepAliveResponse.newBuilder().setID(id.value()).setTTL(seconds).build();
      executor.execute(() -> listener.onMessage(answer));
    }

    /** Ends the stream with this failure, or normally if {@code failure} is null. */
    void end(EtcdException failure) {
      isOver = true;
      executor.execute(() -> listener.onEnd(failure));
    }

    void becomeReady() {
      executor.execute(listener::onReady);
    }

    @Override
    public void send(LeaseKeepAliveRequest message) {
      LeaseId id = LeaseId.of(message.getID());
      requests.add(id);
      received.add(new Received(id, time.elapsed()));
      isBlocked |= blocking.contains(id);
      if (silent.contains(endpoint) || isBlocked || isOver) {
        return;
      }
      if (refused.contains(id)) {
        end(failure(Code.PERMISSION_DENIED));
      } else if (isProxy) {
        if (waiting.merge(id, 1, Integer::sum) == 1 && renewed.add(id)) {
          renewByProxy(id, 0);
        }
      } else if (renewalTime.isZero()) {
        answer(id, gone.contains(id) ? 0 : ttl);
      } else {
        answerInTurn(id);
      }
    }

    private void answerInTurn(LeaseId id) {
      long now = time.elapsed().toNanos();
      busyUntil = Math.max(busyUntil, now) + renewalTime.toNanos();
      var unused = time.schedule(() -> answer(id, ttl), busyUntil - now, TimeUnit.NANOSECONDS);
    }

    private void renewByProxy(LeaseId id, long afterMillis) {
      long now = time.elapsed().toMillis();
      long wait = (now + afterMillis) / 500 * 500 + 500 - now;
      var unused =
          time.schedule(
              () -> {
                for (int i = waiting.put(id, 0); i > 0; i--) {
                  answer(id, ttl);
                }
                renewByProxy(id, ttl * 1000 / 3);
              },
              wait,
              TimeUnit.MILLISECONDS);
    }

    @Override
    public void halfClose() {
      isOver = true;
    }

    @Override
    public boolean isReady() {
      return isConnected && isReady && !isOver;
    }

    @Override
    public void request(int count) {}

    @Override
    public void cancel(String reason) {
      cancelled = reason;
      end(failure(Code.CANCELLED));
    }

    @Override
    public int maxParallel(boolean isSlow) {
      return maxParallel;
    }

    @Override
    public Optional<MemberKey> member() {
      return isConnected ? Optional.of(MemberKey.unidentified(endpoint)) : Optional.empty();
    }
  }

  @Override
  @SuppressWarnings("unchecked") // this fake only opens keep-alive streams
  public <Q, R> RpcStream<Q> open(Rpc<Q, R> rpc, Executor executor, StreamListener<R> listener) {
    FakeLeaseStream fakeLeaseStream =
        new FakeLeaseStream(
            nextEndpoint(), executor, (StreamListener<LeaseKeepAliveResponse>) listener);
    fakeLeaseStreams.add(fakeLeaseStream);
    return (RpcStream<Q>) fakeLeaseStream;
  }

  @Override
  public Optional<EtcdException> outage(String operation, Duration waited) {
    return reportsOutage ? Optional.of(failure(Code.UNAVAILABLE)) : Optional.empty();
  }
}
