package dev.rondo.etcd.companion.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests logins, locks and elections over HTTP. "YQ==" is the name "a". */
@Timeout(120)
@Slow
class GatewayLoginsTest {
  @AutoClose
  private final CompanionCluster cluster =
      CompanionCluster.builder().user("app", "secret", "a/").console(0, "console-token").start();

  private final GatewayClient gateway = GatewayClient.plain(cluster.endpoints().get(0));

  private String logIn() {
    var response = gateway.post("/v3/auth/authenticate", "{'name':'app','password':'secret'}");
    return JsonParser.parseString(response.body()).getAsJsonObject().get("token").getAsString();
  }

  private HttpRequest.Builder request(String token, String path, String body) {
    return gateway.request("/v3/" + path, body).header("Authorization", token);
  }

  private HttpResponse<String> post(String token, String path, String body) {
    return gateway.send(request(token, path, body)).join();
  }

  @Test
  void aTokenGrantsItsUsersPermissionsUntilItIsInvalidatedInTheConsole() {
    var token = logIn();
    assertThat(post(token, "kv/put", "{'key':'YS9r'}").statusCode()).isEqualTo(200);
    assertThat(post(token, "kv/put", "{'key':'Yg=='}").statusCode()).isEqualTo(403);
    assertThat(post(token, "auth/role/get", "{'role':'app'}").body())
        .contains(
            "\"perm\":[{\"permType\":\"READWRITE\",\"key\":\"YS8=\",\"range_end\":\"YTA=\"}]");
    var forget =
        HttpRequest.newBuilder(
                URI.create(cluster.consoleUrl().orElseThrow()).resolve("/tokens/forget"))
            .POST(HttpRequest.BodyPublishers.noBody());
    assertThat(gateway.send(forget).join().statusCode()).isEqualTo(401);

    assertThat(
            gateway
                .send(forget.header("Authorization", "Bearer console-token"))
                .join()
                .statusCode())
        .isEqualTo(200);

    assertThat(post(token, "kv/put", "{'key':'YS9r'}").statusCode()).isEqualTo(401);
    assertThat(post(logIn(), "kv/put", "{'key':'YS9r'}").statusCode()).isEqualTo(200);
  }

  @Test
  void anAuthenticatedUserCanLockCampaignAndObserve() {
    var token = logIn();
    post(token, "lease/grant", "{'ID':1,'TTL':600}");

    assertThat(post(token, "lock/lock", "{'name':'YQ==','lease':1}").body())
        .contains("\"key\":\"YS8x\"");
    assertThat(post(token, "lock/unlock", "{'key':'YS8x'}").statusCode()).isEqualTo(200);
    assertThat(
            post(token, "election/campaign", "{'name':'YQ==','lease':1,'value':'bWU='}")
                .statusCode())
        .isEqualTo(200);

    assertThat(gateway.lines(request(token, "election/observe", "{'name':'YQ=='}")).next())
        .contains("\"value\":\"bWU=\"");
    assertThat(post(token, "lock/lock", "{'name':'Yg==','lease':1}").body())
        .contains("permission denied");
  }
}
