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
import dev.rondo.etcd.balancer.internal.time.ExecutorScheduler;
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
 * A cluster of three members that renews leases, on fake time. It answers every renewal at once and
 * in order, unless told otherwise. Streams go to the first member that is not avoided.
 */
final class FakeLeaseServer extends FakeCalls {
  static final Endpoint A = Endpoint.parse("http://a:2379");
  static final Endpoint B = Endpoint.parse("http://b:2379");
  static final Endpoint C = Endpoint.parse("http://c:2379");

  /** What the server got, and when. */
  record Received(LeaseId id, Duration at) {}

  final List<FakeLeaseStream> fakeLeaseStreams = new ArrayList<>();
  final List<Received> received = new ArrayList<>();
  final Set<Endpoint> silent = new HashSet<>();
  final Set<LeaseId> gone = new HashSet<>();

  /** Their renewals end the stream, as if the user may not write all keys of the lease. */
  final Set<LeaseId> refused = new HashSet<>();

  /** Their renewals are never answered, and hold up all later ones of the stream. */
  final Set<LeaseId> blocking = new HashSet<>();

  /**
   * Answers as etcd's gRPC proxy does, whose client renews a lease after each third of its time to
   * live. It looks every 500 ms for what is due, and all requests since the last time get the
   * answer.
   */
  boolean isProxy;

  boolean isConnected = true;
  boolean isReady = true;
  int maxParallel = 1;
  boolean reportsOutage;
  long ttl = 12;
  private final FakeTime time;

  /** Creates a server whose client draws its fractions from {@code fractions}. */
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

  /** One stream, and the member's side of it. */
  final class FakeLeaseStream implements RpcStream<LeaseKeepAliveRequest> {
    final Endpoint endpoint;
    final List<LeaseId> requests = new ArrayList<>();
    boolean isOver;
    String cancelled = "";
    private final Executor executor;
    private final StreamListener<LeaseKeepAliveResponse> listener;
    private final Map<LeaseId, Integer> waiting = new HashMap<>(); // requests to a proxy
    private final Set<LeaseId> renewed = new HashSet<>(); // by the proxy
    private boolean isBlocked;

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

    /** Ends the stream; null is a good end. */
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
      } else {
        answer(id, gone.contains(id) ? 0 : ttl);
      }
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
  @SuppressWarnings("unchecked") // only renewals are streams here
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
