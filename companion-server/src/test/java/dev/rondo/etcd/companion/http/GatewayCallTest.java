package dev.rondo.etcd.companion.http;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LeaderResponse;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.companion.wire.LockRequest;
import dev.rondo.etcd.companion.wire.LockResponse;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthUserGetResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a service receives through the gateway, and what its client gets back. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GatewayCallTest {
  @AutoClose private Http1Server server;
  private volatile Metadata metadata;
  private volatile Message received;

  @ParameterizedTest
  @CsvSource({
    "Authorization, a.1, X-Other, x, a.1, a.1",
    "Grpc-Metadata-Authorization, a.1, X-Other, x, a.1, a.1",
    "Grpc-Metadata-Token, t.2, Authorization, a.1, t.2, a.1",
    "Token, t.2, X-Other, x, , "
  })
  void passesTokensAsEtcdDoes(
      String name, String value, String name2, String value2, String token, String authorization) {
    var client = serve(KVGrpc.getRangeMethod(), RangeResponse.getDefaultInstance());

    client.send(client.request("/v3/kv/range", "{}").headers(name, value, name2, value2)).join();

    assertThat(metadata("token")).isEqualTo(token);
    assertThat(metadata("authorization")).isEqualTo(authorization);
  }

  @Test
  void servesTheLockService() {
    var key = LockResponse.newBuilder().setKey(ByteString.copyFromUtf8("a/7")).build();
    var client = serve(LockGrpc.getLockMethod(), key);

    var response = client.post("/v3/lock/lock", "{'name':'YQ==','lease':7}");

    assertThat(received)
        .isEqualTo(
            LockRequest.newBuilder().setName(ByteString.copyFromUtf8("a")).setLease(7).build());
    assertThat(response.body()).isEqualTo("{\"key\":\"YS83\"}");
  }

  @Test
  void streamsTheLeadersOfAnElection() {
    var leader = LeaderResponse.newBuilder().setKv(KeyValue.newBuilder().setLease(7)).build();
    var client = serve(ElectionGrpc.getObserveMethod(), leader);

    assertThat(client.post("/v3/election/observe", "{'name':'YQ=='}").body())
        .isEqualTo("{\"result\":{\"kv\":{\"lease\":\"7\"}}}\n");
  }

  @Test
  void convertsStringsInBothDirections() {
    var roles = AuthUserGetResponse.newBuilder().addRoles("a\"\n").addRoles("é😀").build();
    var client = serve(AuthGrpc.getUserGetMethod(), roles);

    var response = client.post("/v3/auth/user/get", "{'name':'é\\u00e9\\ud83d\\ude00\\t\\\\😀'}");

    assertThat(received.getAllFields().values()).containsExactly("éé😀\t\\😀");
    assertThat(response.body()).isEqualTo("{\"roles\":[\"a\\\"\\n\",\"é😀\"]}");
  }

  @Test
  void encodesValuesOfAnySizeCorrectlyInALargeJsonResponse() {
    var random = new Random(1);
    var range = RangeResponse.newBuilder();
    for (int length : new int[] {1, 3071, 3072, 3073, 12_288, 100_000, 2}) {
      var value = new byte[length];
      random.nextBytes(value);
      range.addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(value)));
    }
    var client = serve(KVGrpc.getRangeMethod(), range.build());

    var json = JsonParser.parseString(client.post("/v3/kv/range", "{}").body());

    assertThat(json.getAsJsonObject().getAsJsonArray("kvs"))
        .map(kv -> Base64.getDecoder().decode(kv.getAsJsonObject().get("value").getAsString()))
        .map(ByteString::copyFrom)
        .isEqualTo(range.getKvsList().stream().map(KeyValue::getValue).toList());
  }

  @Test
  void higherLimitsOfAMemberApplyToBodiesAndLists() {
    var limits = new RequestLimits(5_000_000, 20_000);
    var client = serve(KVGrpc.getTxnMethod(), TxnResponse.getDefaultInstance(), limits);
    var comparisons = String.join(",", nCopies(20_000, "{}"));

    client.post("/v3/kv/txn", "{'compare':[" + comparisons + "]}" + " ".repeat(7_000_000));

    assertThat(((TxnRequest) received).getCompareCount()).isEqualTo(20_000);
  }

  private String metadata(String name) {
    return metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  private <RequestT extends Message, ResponseT> GatewayClient serve(
      MethodDescriptor<RequestT, ResponseT> rpc, ResponseT response) {
    return serve(rpc, response, RequestLimits.DEFAULT);
  }

  private <RequestT extends Message, ResponseT> GatewayClient serve(
      MethodDescriptor<RequestT, ResponseT> rpc, ResponseT response, RequestLimits limits) {
    var handler =
        ServerCalls.<RequestT, ResponseT>asyncUnaryCall(
            (request, client) -> {
              received = request;
              client.onNext(response);
              client.onCompleted();
            });
    var service =
        ServerServiceDefinition.builder(rpc.getServiceName())
            .addMethod(
                rpc,
                (call, headers) -> {
                  metadata = headers;
                  return handler.startCall(call, headers);
                })
            .build();
    server = new Http1Server(new HttpApi(List.of(service), Map.of(), Set.of(), limits));
    return server.client();
  }
}
