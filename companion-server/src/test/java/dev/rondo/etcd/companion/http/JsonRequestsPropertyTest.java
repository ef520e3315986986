package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.testing.parser.ParserContract;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class JsonRequestsPropertyTest extends ParserContract {
  /** Their requests have every type of field, and one of them is a stream. */
  private static final List<MethodDescriptor<?, ?>> RPCS =
      List.of(
          KVGrpc.getTxnMethod(), WatchGrpc.getWatchMethod(), ClusterGrpc.getMemberUpdateMethod());

  @Override
  protected List<byte[]> samples() {
    return utf8(
        "{\"compare\":[{\"key\":\"secret\",\"target\":\"MOD\",\"result\":1,\"modRevision\":3e1}]}",
        "{\"success\":[{\"request_txn\":{\"failure\":[{\"requestPut\":{\"lease\":\"-1\"}}]}}]}",
        "{\"create_request\":{\"filters\":[0,\"NODELETE\"],\"prev_kv\":true}} {\"progress_request\":{}}",
        "{\"ID\":\"18446744073709551615\",\"peerURLs\":[\"secret\\n\"],\"secret\":[{}],\"compare\":null}",
        "{\"a\": [1, -0.5e+3, true, false, null],\r\n\t\"b\": {\"c\": {}, \"\": [[]]}}",
        "{\"peerURLs\":[\"aü😀\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e4\\ud83d\\uDE00\"]}",
        "{\"ID\":\"secret\",\"compare\":[{\"target\":\"secret\"}]}");
  }

  @Override
  protected void check(byte[] input) throws StatusException {
    for (var rpc : RPCS) {
      List<Message> messages;
      try {
        messages = read(rpc, input);
      } catch (StatusException e) {
        assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(e).hasNoCause().message().doesNotContain("secret");
        continue;
      }
      for (Message message : messages) {
        assertThat(read(rpc, print(message).toByteArray())).containsExactly(message);
      }
    }
  }

  @Property(seed = SEED, tries = 100)
  void parsesJsonFromItsOwnPrinterAndFromGson(
      @ForAll long id, @ForAll @Size(max = 3) List<String> urls) throws StatusException {
    var rpc = ClusterGrpc.getMemberUpdateMethod();
    var request = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls).build();

    ByteString printed = print(request);
    String byGson = new Gson().toJson(Map.of("ID", Long.toUnsignedString(id), "peerURLs", urls));

    assertThat(read(rpc, printed.toByteArray())).containsExactly(request);
    assertThat(read(rpc, byGson.getBytes(UTF_8))).containsExactly(request);
  }

  @Property(seed = SEED, tries = 50, edgeCases = EdgeCasesMode.NONE)
  void readsNestedTransactions(
      @ForAll byte[] key,
      @ForAll long number,
      @ForAll boolean prevKv,
      @ForAll @IntRange(max = 3) int depth)
      throws StatusException {
    var put =
        PutRequest.newBuilder().setKey(ByteString.copyFrom(key)).setLease(number).setPrevKv(prevKv);
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
    for (int level = 0; level < depth; level++) {
      txn =
          txn.toBuilder()
              .addCompare(Compare.newBuilder().setTargetValue(level).setVersion(number))
              .addFailure(RequestOp.newBuilder().setRequestTxn(txn))
              .build();
    }

    assertThat(read(KVGrpc.getTxnMethod(), print(txn).toByteArray())).containsExactly(txn);
  }

  @SuppressWarnings("unchecked") // all requests and responses are messages
  private static List<Message> read(MethodDescriptor<?, ?> rpc, byte[] body)
      throws StatusException {
    var request = new IncomingRequest("POST", "/", name -> null, RequestLimits.DEFAULT);
    try {
      assertThat(request.append(Unpooled.wrappedBuffer(body))).isEmpty();
      var requests = new JsonRequests((MethodDescriptor<Message, Message>) rpc, request);
      List<Message> messages = new ArrayList<>();
      for (var next = requests.next(); next.isPresent(); next = requests.next()) {
        messages.add(next.get());
      }
      return messages;
    } finally {
      request.memory().close();
    }
  }

  private static ByteString print(Message message) {
    var printer = new JsonPrinter("", message, "");
    ByteString json = ByteString.EMPTY;
    while (printer.hasNext()) {
      json = json.concat(printer.next());
    }
    return json;
  }
}
