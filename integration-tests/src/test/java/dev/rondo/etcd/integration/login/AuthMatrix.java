package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends each request as each caller in each way, and notes which ones a server refuses, and how.
 */
final class AuthMatrix {
  private static final String PASSED = "passed";

  /** Any other failure comes after the check of the caller. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "(etcdserver|auth): (permission denied|user name is empty|invalid auth token)");

  private static final Pattern CODE = Pattern.compile("\"(?:grpc_)?code\": ?(\\d+)");

  private static final String ACCOUNTS =
      """
      UserAdd - name: "root" password: "1"
      UserGrantRole - user: "root" role: "root"
      UserAdd - name: "app" password: "1"
      RoleAdd - name: "app"
      RoleGrantPermission - name: "app" perm { permType: READWRITE key: "app/" range_end: "app0" }
      UserGrantRole - user: "app" role: "app"
      UserAdd - name: "reader" password: "1"
      RoleAdd - name: "reader"
      RoleGrantPermission - name: "reader" perm { permType: READ key: "a" range_end: "z" }
      UserGrantRole - user: "reader" role: "reader"
      AuthEnable -
      """;

  /** Lease 1 has a key of somebody else, lease 2 one of the user app, and lease 3 none. */
  private static final String BEFORE_EACH_CALLER =
      """
      LeaseGrant - ID: 1 TTL: 600
      LeaseGrant - ID: 2 TTL: 600
      LeaseGrant - ID: 3 TTL: 600
      Put - key: "other" lease: 1
      Put - key: "app/own" lease: 2
      Campaign - name: "app/election" lease: 2
      """;

  /** The method, its path in the gateway, and the request. None changes what root may do. */
  private static final String REQUESTS =
      """
      Range kv/range key: "app/own"
      Range kv/range key: "other"
      Range kv/range key: "other" serializable: true
      Put kv/put key: "app/a"
      Put kv/put key: "other/a"
      Put kv/put key: "app/a" lease: 1
      DeleteRange kv/deleterange key: "app/a"
      DeleteRange kv/deleterange key: "other/a"
      Txn kv/txn compare { key: "other" }
      Txn kv/txn success { request_put { key: "app/a" } }
      Txn kv/txn success { request_txn { success { request_range { key: "other" } } } }
      Compact kv/compaction revision: 1
      Watch watch create_request { key: "app/own" }
      Watch watch create_request { key: "other" }
      LeaseGrant lease/grant TTL: 600
      LeaseKeepAlive lease/keepalive ID: 1
      LeaseKeepAlive lease/keepalive ID: 2
      LeaseKeepAlive lease/keepalive ID: 3
      LeaseKeepAlive lease/keepalive ID: 4
      LeaseTimeToLive lease/timetolive ID: 1
      LeaseTimeToLive lease/timetolive ID: 1 keys: true
      LeaseTimeToLive lease/timetolive ID: 2 keys: true
      LeaseLeases lease/leases
      MemberList cluster/member/list
      MemberList cluster/member/list linearizable: true
      MemberAdd cluster/member/add peerURLs: "http://127.0.0.1:1" isLearner: true
      MemberUpdate cluster/member/update ID: 1 peerURLs: "http://127.0.0.1:2"
      MemberPromote cluster/member/promote ID: 1
      MemberRemove cluster/member/remove ID: 1
      Alarm maintenance/alarm action: GET
      Alarm maintenance/alarm action: ACTIVATE memberID: 1 alarm: NOSPACE
      Alarm maintenance/alarm action: DEACTIVATE memberID: 1 alarm: NOSPACE
      Status maintenance/status
      Defragment maintenance/defragment
      Hash maintenance/hash
      HashKV maintenance/hashkv
      MoveLeader maintenance/transfer-leadership targetID: 1
      AuthEnable auth/enable
      AuthDisable auth/disable
      AuthStatus auth/status
      Authenticate auth/authenticate name: "app" password: "1"
      UserAdd auth/user/add name: "app" password: "1"
      UserGet auth/user/get name: "app"
      UserList auth/user/list
      UserDelete auth/user/delete name: "nobody"
      UserChangePassword auth/user/changepw name: "nobody" password: "1"
      UserGrantRole auth/user/grant user: "nobody" role: "app"
      UserRevokeRole auth/user/revoke name: "nobody" role: "app"
      RoleAdd auth/role/add name: "app"
      RoleGet auth/role/get role: "app"
      RoleList auth/role/list
      RoleDelete auth/role/delete role: "none"
      RoleGrantPermission auth/role/grant name: "none" perm { key: "a" }
      RoleRevokePermission auth/role/revoke role: "none" key: "a"
      Lock lock/lock name: "app/lock" lease: 2
      Lock lock/lock name: "other/lock" lease: 1
      Unlock lock/unlock key: "app/lock/2"
      Campaign election/campaign name: "app/election" lease: 2
      Leader election/leader name: "app/election"
      Observe election/observe name: "app/election"
      Proclaim election/proclaim leader { name: "app/election" key: "app/election/9" rev: 1 }
      Resign election/resign leader { name: "app/election" key: "app/election/9" rev: 1 }
      LeaseRevoke lease/revoke ID: 1
      LeaseRevoke lease/revoke ID: 2
      LeaseRevoke lease/revoke ID: 3
      """;

  /** How a request and its token travel. */
  enum Way {
    GRPC,
    GRPC_BEARER,
    GATEWAY,
    GATEWAY_BEARER;

    boolean isBearer() {
      return this == GRPC_BEARER || this == GATEWAY_BEARER;
    }
  }

  record Cell(String caller, Way way, String method, String request) {}

  private record Row(String method, String path, String request) {
    static List<Row> parse(String lines) {
      return lines
          .lines()
          .map(line -> (line + " ").split(" ", 3))
          .map(parts -> new Row(parts[0], parts[1], parts[2].strip()))
          .toList();
    }

    @SuppressWarnings("unchecked") // all of them take and return messages
    MethodDescriptor<Message, Message> descriptor() {
      return (MethodDescriptor<Message, Message>)
          Stream.of(
                  KVGrpc.getServiceDescriptor(),
                  WatchGrpc.getServiceDescriptor(),
                  LeaseGrpc.getServiceDescriptor(),
                  ClusterGrpc.getServiceDescriptor(),
                  MaintenanceGrpc.getServiceDescriptor(),
                  AuthGrpc.getServiceDescriptor(),
                  LockGrpc.getServiceDescriptor(),
                  ElectionGrpc.getServiceDescriptor())
              .flatMap(service -> service.getMethods().stream())
              .filter(each -> method.equals(each.getBareMethodName()))
              .findAny()
              .orElseThrow();
    }

    Message message() {
      Message.Builder message =
          descriptor().parseRequest(InputStream.nullInputStream()).toBuilder();
      try {
        TextFormat.merge(request, message);
      } catch (TextFormat.ParseException e) {
        throw new UncheckedIOException(e);
      }
      return message.build();
    }
  }

  private final String endpoint;
  private final ManagedChannel channel;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private AuthMatrix(String endpoint) {
    this.endpoint = endpoint;
    this.channel =
        Grpc.newChannelBuilder(
                URI.create(endpoint).getAuthority(), InsecureChannelCredentials.create())
            .build();
  }

  /** Turns authentication on at a new cluster, and returns the outcome of each request. */
  static Map<Cell, String> at(String endpoint) {
    AuthMatrix matrix = new AuthMatrix(endpoint);
    try {
      return matrix.run();
    } finally {
      matrix.channel.shutdownNow();
    }
  }

  private Map<Cell, String> run() {
    prepare(ACCOUNTS, "");
    String root = logIn("root");
    Map<String, String> tokens = new LinkedHashMap<>();
    tokens.put("no token", "");
    tokens.put("wrong token", "wrong.1");
    tokens.put("app", logIn("app"));
    tokens.put("reader", logIn("reader"));
    tokens.put("root", root);
    Map<Cell, String> outcomes = new LinkedHashMap<>();
    tokens.forEach(
        (caller, token) -> {
          for (Way way : Way.values()) {
            prepare(BEFORE_EACH_CALLER, root);
            for (Row row : Row.parse(REQUESTS)) {
              if (!(caller.equals("root") && row.method().equals("AuthDisable"))) {
                outcomes.put(
                    new Cell(caller, way, row.method(), row.request()), send(row, way, token));
              }
            }
          }
        });
    return outcomes;
  }

  private void prepare(String rows, String token) {
    Row.parse(rows).forEach(row -> assertThat(send(row, Way.GRPC, token)).isEqualTo(PASSED));
  }

  private String logIn(String user) {
    return AuthGrpc.newBlockingStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("1").build())
        .getToken();
  }

  private String send(Row row, Way way, String token) {
    String header = way.isBearer() && !token.isEmpty() ? "Bearer " + token : token;
    return switch (way) {
      case GRPC -> overGrpc(row, "token", header);
      case GRPC_BEARER -> overGrpc(row, "authorization", header);
      case GATEWAY, GATEWAY_BEARER -> overGateway(row, header);
    };
  }

  private String overGrpc(Row row, String headerName, String header) {
    Metadata metadata = new Metadata();
    if (!header.isEmpty()) {
      metadata.put(Metadata.Key.of(headerName, Metadata.ASCII_STRING_MARSHALLER), header);
    }
    CompletableFuture<String> outcome = new CompletableFuture<>();
    ClientCall<Message, Message> call = channel.newCall(row.descriptor(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message first) {
            outcome.complete(
                first instanceof WatchResponse watch
                    ? outcome("cancelled", watch.getCancelReason())
                    : PASSED);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(outcome("code " + status.getCode().value(), status.toString()));
          }
        },
        metadata);
    call.request(1);
    call.sendMessage(row.message());
    if (row.descriptor().getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    try {
      return outcome.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    } finally {
      call.cancel("the first response is enough", null);
    }
  }

  private String overGateway(Row row, String header) {
    var request =
        HttpRequest.newBuilder(URI.create(endpoint + "/v3/" + row.path()))
            .timeout(PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString(json(row.message())));
    if (!header.isEmpty()) {
      request.header("Authorization", header);
    }
    HttpResponse<InputStream> response =
        http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream()).join();
    try (var body =
        new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      String first = String.valueOf(body.readLine());
      assertThat(first).as(row.path()).isNotEqualTo("Not Found");
      Matcher code = CODE.matcher(first);
      return outcome(
          "HTTP " + response.statusCode() + (code.find() ? ", code " + code.group(1) : ""), first);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String outcome(String status, String text) {
    Matcher refusal = REFUSAL.matcher(text);
    return refusal.find() ? status + " " + refusal.group() : PASSED;
  }

  private static String json(Object value) {
    if (value instanceof Message message) {
      return message.getAllFields().entrySet().stream()
          .map(field -> '"' + field.getKey().getName() + "\":" + json(field.getValue()))
          .collect(joining(",", "{", "}"));
    }
    if (value instanceof List<?> list) {
      return list.stream().map(AuthMatrix::json).collect(joining(",", "[", "]"));
    }
    if (value instanceof ByteString bytes) {
      return json(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
    return value instanceof Boolean ? value.toString() : "\"" + value + '"';
  }
}
