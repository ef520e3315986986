package dev.rondo.etcd.companion.http;

import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.FullRun;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends the same requests to the companion and to etcd, and compares the responses. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
@FullRun.Scenarios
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

  /** Integers for a signed field. */
  private static final String INTEGERS =
      """
      30.0 3e1 3E+1 300e-1 30.5 '30.0' '3e1' '+30' +30 030 '030' '' -0 -0.0 0e999999999 1e18 1e19 \
      9223372036854775807.0 9.223372036854775807e18 9007199254740993.0 -9223372036854775808 \
      9223372036854775808 '0x10' 30. .3e2 3e true [30] 'NaN' 1e999999999 1e-999999999 \
      1e99999999999999999999 '\\u0033\\u0030' '٣' 1000000000000000000000000000000e-29\
      """;

  /** Line ends are skipped, but they count when the length decides about padding. */
  private static final String BASE64 =
      """
      YQ==~ YWFh~ YWFh~YWFh YWFh\\r~YWFh YWFh~YQ== YQ~ YQ~~ YQ==~~~~ YQ YQ= YWE YR== Y -_8= -_8 \
      +_8= +\\/8= YQ==YQ== YQ=== ====\
      """;

  private static final String UNUSUAL =
      """
      /v3/kv/range /*c*/{'key':'YQ=='}
      /v3/kv/range {/*c*/'key':'YQ=='}
      /v3/kv/range {'key':'YQ=='}/*c*/
      /v3/kv/range {'key':'YQ==',}
      /v3/kv/range {'key':'YQ==','key':'YQ=='}
      /v3/kv/range {'key':null,'key':'YQ=='}
      /v3/kv/range {'key':'YQ==','keys_only':true,'keysOnly':true}
      /v3/kv/range {'key':'YQ==','keys_only':TRUE}
      /v3/kv/range {'key':'YQ==','keys_only':'true'}
      /v3/kv/range {'key':'YQ==','sort_order':2.0}
      /v3/kv/range {'key':'YQ==','x':1e999,'x':{'a':[[],{},null],'a':'\\ud83d\\ude00é'}}
      /v3/kv/range {'key':'YQ==','x':[1,]}
      /v3/kv/range {'key':'YQ==','x':[1}}
      /v3/kv/range {'key':'YQ==','x':{1:2}}
      /v3/kv/range {'key':'YQ==','x':01}
      /v3/kv/range {'key':'YQ==','x':'a\tb'}
      /v3/kv/range {'key':'YQ==','x':'\\x'}
      /v3/kv/range {'key':'YQ==','x':'\\ud800'}
      /v3/kv/range \uFEFF{'key':'YQ=='}
      /v3/kv/range null
      /v3/kv/txn {'compare':[{'key':'YQ==','version':0,'value':'YQ=='}]}
      /v3/kv/txn {'compare':[{'key':'YQ==','version':null,'value':'YQ=='}]}
      /v3/kv/txn {'success':[{'request_put':{'key':'YQ=='},'request_range':{'key':'YQ=='}}]}
      /v3/kv/txn {'success':[null]}
      /v3/kv/txn {'success':null}
      /v3/kv/txn {'success':[],'success':[]}
      /v3/cluster/member/remove {'ID':-1}
      /v3/cluster/member/remove {'ID':1.8e19}
      /v3/cluster/member/remove {'ID':1.9e19}
      """;

  private static final List<String> PROBES =
      List.of(
          "/livez",
          "/livez?verbose",
          "/livez/serializable_read",
          "/readyz",
          "/readyz?verbose",
          "/readyz?verbose&exclude=data_corruption&exclude=unknown",
          "/readyz/data_corruption",
          "/readyz/linearizable_read?verbose");

  static List<EtcdBackend> etcds() {
    return EtcdBackend.real();
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void respondsAsEtcdDoes(EtcdBackend backend) {
    compare(
        backend,
        (etcd, ours) -> {
          assertThat(responses(ours)).containsExactlyElementsOf(responses(etcd));
          // etcd has no cluster version right after its start.
          await().untilAsserted(() -> assertThat(metricTypes(etcd)).containsAll(metricTypes(ours)));
        });
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void parsesJsonAsEtcdDoes(EtcdBackend backend) {
    compare(
        backend,
        (etcd, ours) -> {
          assumeVersion(
              etcd.post("/v3/lease/timetolive", "{'ID':1.0}").statusCode() == 200,
              "one with grpc-gateway 2");
          assertThat(parsed(ours)).containsExactlyElementsOf(parsed(etcd));
        });
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void handlesNestedTransactionsAsEtcdDoes(EtcdBackend backend) {
    compare(
        backend, (etcd, ours) -> assertThat(nested(ours)).containsExactlyElementsOf(nested(etcd)));
  }

  @ParameterizedTest
  @MethodSource("etcds")
  void answersProbesAsEtcdDoes(EtcdBackend backend) {
    assumeVersion(backend.version().isAtLeast(3, 5) && !backend.version().isAtLeast(3, 6), "3.5");
    compare(
        backend, (etcd, ours) -> assertThat(probes(ours)).containsExactlyElementsOf(probes(etcd)));
  }

  private static void compare(
      EtcdBackend backend, BiConsumer<GatewayClient, GatewayClient> etcdAndOurs) {
    try (var real = backend.cluster().start();
        var companion = CompanionCluster.builder().start()) {
      etcdAndOurs.accept(
          GatewayClient.plain(real.endpoints().get(0)),
          GatewayClient.plain(companion.endpoints().get(0)));
    }
  }

  private static List<String> parsed(GatewayClient client) {
    var requests = new ArrayList<>(UNUSUAL.lines().toList());
    for (var integer : INTEGERS.split(" ", -1)) {
      requests.add("/v3/lease/timetolive {'ID':" + integer + "}");
    }
    for (var value : BASE64.replace("~", "\\n").split(" ", -1)) {
      requests.add("/v3/kv/put {'key':'YQ==','prev_kv':true,'value':'" + value + "'}");
    }
    for (int depth : new int[] {300, 9999, 10_000}) {
      requests.add("/v3/kv/range {'key':'eg==','x':" + "[".repeat(depth) + "]".repeat(depth) + "}");
    }
    var responses = new ArrayList<String>();
    for (var line : requests) {
      var request = line.split(" ", 2);
      var response = client.post(request[0], request[1]);
      responses.add(
          line.substring(0, Math.min(line.length(), 100))
              + " -> "
              + (response.statusCode() == 200
                  ? withoutIds(response.body())
                  : response.statusCode()));
    }
    return responses;
  }

  private static List<String> nested(GatewayClient client) {
    var responses = new ArrayList<String>();
    for (int depth = 1; depth <= 130; depth++) {
      var body =
          "{'success':[{'request_txn':".repeat(depth)
              + "{'success':[{'request_put':{'key':'YQ=='}}]}"
              + "}]}".repeat(depth);
      responses.add(depth + " -> " + comparable(client.post("/v3/kv/txn", body)));
    }
    return responses;
  }

  private static List<String> probes(GatewayClient client) {
    var responses = new ArrayList<String>();
    for (var action : List.of("GET", "ACTIVATE")) {
      client.post(
          "/v3/maintenance/alarm", "{'action':'" + action + "','alarm':'CORRUPT','memberID':1}");
      for (var path : PROBES) {
        var response = client.get(path);
        var lines = response.body().lines().sorted().toList(); // etcd has no fixed order
        responses.add(path + " -> " + response.statusCode() + " " + lines);
      }
    }
    return responses;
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
