package dev.rondo.etcd.companion.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends the same requests to the companion and to etcd, and compares the responses. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
class GatewayOnEtcdTest {
  private static final String REQUESTS =
      """
      /v3/kv/put {'key':'YQ==','value':'+/8='}
      /v3/kv/put {'key':'YQ==','value':'Yg==','prevKv':true,'unknown':[{}],'lease':null}
      /v3/kv/put {'key':'Yg==','value':'Yg=='} and more
      /v3/kv/put {}
      /v3/kv/put {'key':'YQ==','lease':5}
      /v3/kv/range {'key':'AA==','range_end':'AA==','sort_order':'DESCEND','limit':'1'}
      /v3beta/kv/range {'key':'AA==','range_end':'AA==','sort_order':2,'keys_only':true}
      /v3/kv/range {'key':'YQ==','revision':99}
      /v3/kv/txn {'compare':[{'key':'Yw==','target':'CREATE','create_revision':0}],\
      'success':[{'request_put':{'key':'Yw=='}},{'requestRange':{'key':'Yw=='}}]}
      /v3/kv/deleterange {'key':'YQ==','prev_kv':true}
      /v3/kv/compaction {'revision':2}
      /v3/kv/range {'key':'YQ==','revision':1}
      /v3/lease/grant {'ID':'9223372036854775807','TTL':600}
      /v3/lease/keepalive {'ID':9223372036854775807}{'ID':8}
      /v3/lease/leases {}
      /v3/kv/lease/revoke {'ID':9223372036854775807}
      /v3/lease/timetolive {'ID':8}
      /v3/lease/revoke {'ID':8}
      /v3/cluster/member/remove {'ID':'18446744073709551615'}
      /v3/maintenance/defragment {}
      """;

  /** Only the status is compared: the messages are those of Go's parsers. */
  private static final List<String> MALFORMED =
      List.of("", "x", "{", "[]", "{key:'YQ=='}", "{'key':'!'}", "{'key':1234}");

  static List<EtcdBackend> etcds() {
    return EtcdBackend.real();
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void respondsAsEtcdDoes(EtcdBackend backend) {
    try (var real = backend.cluster().start();
        var companion = CompanionCluster.builder().start()) {
      var etcd = GatewayClient.plain(real.endpoints().get(0));
      var ours = GatewayClient.plain(companion.endpoints().get(0));

      assertThat(responses(ours)).containsExactlyElementsOf(responses(etcd));
      // etcd has no cluster version right after its start.
      await().untilAsserted(() -> assertThat(metricTypes(etcd)).containsAll(metricTypes(ours)));
    }
  }

  private static List<String> responses(GatewayClient client) {
    var responses = new ArrayList<String>();
    for (var line : REQUESTS.lines().toList()) {
      var request = line.split(" ", 2);
      responses.add(line + " -> " + comparable(client.post(request[0], request[1])));
    }
    for (var body : MALFORMED) {
      responses.add(body + " -> " + client.post("/v3/kv/put", body).statusCode());
    }
    for (int length : new int[] {2_200_000, 3_000_000}) {
      responses.add(comparable(client.post("/v3/kv/put", "{'key':'" + "A".repeat(length) + "'}")));
    }
    var watch =
        client.lines(
            client.request("/v3/watch", "{'create_request':{'key':'YQ==','start_revision':3}}"));
    responses.add(withoutIds(watch.next()));
    responses.add(withoutIds(watch.next()));
    return responses;
  }

  private static String comparable(HttpResponse<String> response) {
    if (response.statusCode() == 200) {
      return withoutIds(response.body());
    }
    var error = JsonParser.parseString(response.body()).getAsJsonObject();
    return response.statusCode() + " " + error.get("code") + " " + error.get("message");
  }

  /** Also drops the spaces that some builds of etcd print. */
  private static String withoutIds(String json) {
    return json.replace(" ", "").replaceAll("(cluster_id|member_id|raft_term)\":\"\\d+", "$1");
  }

  private static List<String> metricTypes(GatewayClient client) {
    return client.get("/metrics").body().lines().filter(line -> line.startsWith("# TYPE")).toList();
  }
}
