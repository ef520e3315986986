package dev.rondo.etcd.jetcd;

import static dev.rondo.etcd.jetcd.ScriptedMember.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ScriptedCall;
import dev.rondo.etcd.testing.ScriptedServer;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.support.Observers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that interceptors and servers see requests as they do with jetcd. */
@Timeout(120)
class RequestFormTest {
  @RegisterExtension final ScriptedMember member = new ScriptedMember();
  private final ScriptedServer server = member.server;

  @Test
  void interceptorsSeeOnlyTheMessageClassesOfJetcd() {
    SeenClasses seen = new SeenClasses();
    server.on(
        WatchGrpc.getWatchMethod(), (request, call) -> call.send(ScriptedMember.created(request)));
    server.on(
        LeaseGrpc.getLeaseGrantMethod(),
        (grant, call) ->
            call.reply(LeaseGrantResponse.newBuilder().setID(grant.getID()).setTTL(60).build()));
    server.on(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        (renewal, call) ->
            call.send(
                LeaseKeepAliveResponse.newBuilder().setID(renewal.getID()).setTTL(60).build()));
    Client client = member.connect(builder -> builder.interceptor(seen));
    CompletableFuture<Object> renewed = new CompletableFuture<>();

    client.getWatchClient().watch(KEY, response -> {});
    client.getKVClient().put(KEY, KEY).join();
    long lease = client.getLeaseClient().grant(60).join().getID();
    client.getLeaseClient().keepAlive(lease, Observers.observer(renewed::complete));
    renewed.join();

    assertThat(seen.all)
        .contains(
            WatchRequest.class,
            WatchResponse.class,
            LeaseGrantResponse.class,
            LeaseKeepAliveResponse.class)
        .allMatch(type -> type.getPackageName().equals("io.etcd.jetcd.api"));
  }

  @Test
  void theAuthorityIsSentWithoutTls() {
    member.connect(builder -> builder.authority("etcd.test"));

    assertThat(server.calls()).map(ScriptedCall::authority).containsOnly("etcd.test");
  }

  private static final class SeenClasses implements ClientInterceptor {
    private final Set<Class<?>> all = ConcurrentHashMap.newKeySet();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R response) {
                  all.add(response.getClass());
                  super.onMessage(response);
                }
              },
              headers);
        }

        @Override
        public void sendMessage(Q request) {
          all.add(request.getClass());
          super.sendMessage(request);
        }
      };
    }
  }
}
