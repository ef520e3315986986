package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.engine.apply.Ranges;
import dev.rondo.etcd.companion.engine.apply.Txns;
import dev.rondo.etcd.companion.engine.apply.View;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.watch.ResponseStream;
import dev.rondo.etcd.companion.watch.ServerWatchStream;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.companion.watch.WatchSettings;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.DefragmentRequest;
import dev.rondo.etcd.wire.DefragmentResponse;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The RPCs that a member serves between a start and a kill: keys, leases, watches, logins, its
 * status, its health and the member list.
 */
final class MemberServices {
  private final SimulatedMember member;
  private final StoreCopy copy;
  private final Lane lane;
  private final WatchHub hub;
  private final int maxWatchBytes;
  private final List<CallReply> requiringLeader = new ArrayList<>(); // streams
  private final Set<Watches> watchStreams = new LinkedHashSet<>();
  private int renewals;

  MemberServices(SimulatedMember member, StoreCopy copy, Lane lane, int maxWatchBytes) {
    this.member = member;
    this.copy = copy;
    this.lane = lane;
    this.maxWatchBytes = maxWatchBytes;
    var settings =
        new WatchSettings(
            WatchSettings.DEFAULT.progressInterval(),
            Math.min(maxWatchBytes, WatchSettings.DEFAULT.fragmentBytes()));
    this.hub = new WatchHub(copy.store, lane, lane, copy.headers::at, settings);
  }

  int renewals() {
    return renewals;
  }

  List<String> watchedKeys() {
    return watchStreams.stream().flatMap(stream -> stream.keys.values().stream()).toList();
  }

  void endStreamsThatRequireLeader() {
    requiringLeader.forEach(reply -> reply.end(EtcdError.NO_LEADER.status()));
    requiringLeader.clear();
  }

  CallReceiver open(MethodDescriptor<?, ?> method, CallHeaders headers, CallReply reply) {
    if (method.equals(HealthMethod.CHECK)) {
      return request ->
          reply.finish(member.isDefragmenting() ? HealthMethod.NOT_SERVING : HealthMethod.SERVING);
    }
    if (method.getType().clientSendsOneMessage()) {
      return request ->
          member.load().admit(request, lane, () -> awaitToken(request, headers, reply));
    }
    if (headers.requiresLeader()) {
      requiringLeader.add(reply);
    }
    return WatchGrpc.SERVICE_NAME.equals(method.getServiceName())
        ? new Watches(headers, reply)
        : new Renewals(headers, reply);
  }

  private void awaitToken(MessageLite request, CallHeaders headers, CallReply reply) {
    Runnable serve = () -> reply.endIfRefused(() -> serve(request, headers, reply));
    if (request instanceof StatusRequest || request instanceof MemberListRequest) {
      copy.tokens.awaitIfStrict(headers, serve);
    } else if (request instanceof RangeRequest) {
      serve.run();
    } else {
      copy.tokens.await(headers, serve);
    }
  }

  private void serve(MessageLite request, CallHeaders headers, CallReply reply) {
    if (request instanceof RangeRequest range) {
      read(
          headers,
          reply,
          range.getSerializable(),
          () -> Ranges.range(new View.Newest(copy.store), range, copy.headers::at));
    } else if (request.equals(TxnRequest.getDefaultInstance())) { // names no key, so needs no token
      if (!headers.token().isEmpty()) {
        copy.tokens.check(headers);
      }
      reply.finish(copy.txns.read(TxnRequest.getDefaultInstance()));
    } else if (request instanceof TxnRequest txn && Txns.isReadOnly(txn)) {
      read(headers, reply, Txns.isSerializable(txn), () -> copy.txns.read(txn));
    } else if (request instanceof LeaseTimeToLiveRequest lease) {
      read(headers, reply, false, () -> timeToLive(lease));
    } else if (request instanceof StatusRequest) {
      copy.tokens.checkIfStrict(headers);
      member.afterDisk(() -> reply.finish(member.status()));
    } else if (request instanceof DefragmentRequest) {
      copy.tokens.check(headers);
      member.blockStore();
      member.afterDisk(() -> reply.finish(DefragmentResponse.getDefaultInstance()));
    } else if (request instanceof MemberListRequest) {
      copy.tokens.checkIfStrict(headers);
      reply.finish(member.memberList());
    } else if (request instanceof AuthenticateRequest login) {
      if (login.getPassword().equals(LoginSetup.WRONG_PASSWORD)) {
        throw EtcdError.AUTH_FAILED.exception();
      }
      member.propose(request, reply);
    } else if (StoreCopy.isCommand(request)) {
      copy.tokens.check(headers);
      member.propose(request, reply);
    } else {
      reply.end(Status.UNIMPLEMENTED.withDescription("not simulated"));
    }
  }

  /** As in etcd, a read is refused only after the leader has confirmed it. */
  private void read(
      CallHeaders headers, CallReply reply, boolean isSerializable, Supplier<MessageLite> read) {
    Runnable respond =
        () ->
            copy.tokens.await(
                headers,
                () ->
                    reply.endIfRefused(
                        () -> {
                          copy.tokens.check(headers);
                          reply.finish(read.get());
                        }));
    if (isSerializable) {
      member.whenStoreIsFree(respond);
    } else {
      member.confirm(reply, false, () -> member.whenStoreIsFree(respond));
    }
  }

  private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
    var response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(copy.headers.now())
            .setID(request.getID())
            .setTTL(-1);
    member
        .leadersLeases()
        .times(request.getID())
        .ifPresent(
            times ->
                response
                    .setTTL(times.remainingSeconds())
                    .setGrantedTTL(times.grantedSeconds())
                    .addAllKeys(request.getKeys() ? times.keys() : List.of()));
    return response.build();
  }

  /** A stream of watches, which the companion serves. */
  private final class Watches implements CallReceiver, ResponseStream {
    private final CallReply reply;
    private final CallHeaders headers;
    private final ServerWatchStream stream;
    private final Queue<String> creating = new ArrayDeque<>();
    private final Map<Long, String> keys = new HashMap<>(); // by watch id

    Watches(CallHeaders headers, CallReply reply) {
      this.reply = reply;
      this.headers = headers;
      this.stream = hub.open(this, range -> copy.tokens.check(headers));
      watchStreams.add(this);
    }

    @Override
    public void receive(MessageLite message) {
      WatchRequest request = (WatchRequest) message;
      if (request.hasCreateRequest()) {
        creating.add(request.getCreateRequest().getKey().toStringUtf8());
      }
      copy.tokens.await(
          headers,
          () -> {
            if (watchStreams.contains(this)) {
              stream.receive(request);
            }
          });
    }

    @Override
    public void ended() {
      watchStreams.remove(this);
      stream.end();
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      if (response.getCreated()) {
        keys.put(response.getWatchId(), creating.remove());
      }
      if (response.getCanceled()) {
        keys.remove(response.getWatchId());
      }
      if (response.getEventsCount() > 1 && response.getSerializedSize() > maxWatchBytes) {
        reply.end(
            Status.RESOURCE_EXHAUSTED.withDescription("trying to send message larger than max"));
      } else {
        reply.send(response);
      }
    }

    @Override
    public void request(int count) {}

    @Override
    public void fail(RuntimeException cause) {
      throw cause;
    }
  }

  /** A stream of renewals. As in etcd, each waits for the one before it. */
  private final class Renewals implements CallReceiver {
    private final CallHeaders headers;
    private final CallReply reply;
    private final Queue<Long> ids = new ArrayDeque<>();
    private boolean isHalfClosed;

    Renewals(CallHeaders headers, CallReply reply) {
      this.headers = headers;
      this.reply = reply;
    }

    @Override
    public void receive(MessageLite request) {
      renewals++;
      ids.add(((LeaseKeepAliveRequest) request).getID());
      if (ids.size() == 1 && !member.load().ignoresRenewals()) {
        next();
      }
    }

    @Override
    public void halfClosed() {
      isHalfClosed = true;
      if (ids.isEmpty()) {
        next();
      }
    }

    private void next() {
      if (ids.isEmpty()) {
        if (isHalfClosed) {
          reply.end(Status.OK);
        }
        return;
      }
      CallReply one = new CallReply(reply::send, this::renewed);
      copy.tokens.awaitIfStrict(
          headers,
          () ->
              one.endIfRefused(
                  () -> {
                    copy.tokens.checkIfStrict(headers);
                    member.confirm(one, true, () -> one.finish(renew(ids.element())));
                  }));
    }

    private void renewed(Status status) {
      if (status.isOk()) {
        ids.remove();
        next();
      } else {
        reply.end(status);
      }
    }

    private LeaseKeepAliveResponse renew(long id) {
      var response = LeaseKeepAliveResponse.newBuilder().setHeader(copy.headers.now()).setID(id);
      try {
        return response.setTTL(member.renewAtLeader(id)).build();
      } catch (EtcdErrorException notFound) {
        return response.build();
      }
    }
  }
}
