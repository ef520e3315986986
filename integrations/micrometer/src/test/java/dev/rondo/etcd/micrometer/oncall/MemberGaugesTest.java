package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the series of members that come and go, with whatever names. */
@Slow
class MemberGaugesTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final ScriptedServer server = ScriptedServer.start();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  @AfterEach
  void close() {
    server.close();
  }

  private static void identify(ScriptedServer member, long id) {
    var header = ResponseHeader.newBuilder().setClusterId(7).setMemberId(id);
    var status = StatusResponse.newBuilder().setHeader(header).setRaftTerm(1).setLeader(id).build();
    member.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
    member.on(
        ClusterGrpc.getMemberListMethod(),
        (request, call) ->
            call.fail(Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied")));
  }

  private Connection connect(String... endpoints) {
    Connection connection = Connection.builder().endpoints(endpoints).build();
    new EtcdMetrics(connection).bindTo(registry);
    return connection;
  }

  private void awaitSeries(String member, String address, String verdict) {
    String series =
        "etcd_client_members{address=\"%s\",member=\"%s\",verdict=\"%s\"} 1"
            .formatted(address, member, verdict);
    Polling.await(series, ofSeconds(30), () -> registry.scrape().contains(series));
  }

  private Stream<String> tags(String name) {
    return registry.getMeters().stream()
        .map(meter -> meter.getId().getTag(name))
        .filter(Objects::nonNull)
        .distinct();
  }

  @Test
  void seriesDoNotAccumulateWhenMembersAreReplacedAtTheSameAddress() {
    identify(server, 1);
    Connection connection = connect(server.endpoint());
    try (connection) {
      for (int id = 2; id <= 101; id++) {
        identify(server, id);
        server.proxy().cut();
        awaitSeries(Integer.toHexString(id), server.endpoint(), "HEALTHY");
      }

      assertThat(tags("member"))
          .contains("65")
          .hasSizeLessThanOrEqualTo(3); // without a member list, two may be missing
    }
  }

  @Test
  void seriesDoNotAccumulateWhenMembersAreReplacedAtNewAddresses() {
    identify(server, 0xabc);
    try (Connection connection = connect(server.endpoint())) {
      for (int id = 1; id <= 100; id++) {
        try (ScriptedServer member = ScriptedServer.start()) {
          identify(member, id);
          connection.replaceEndpoints(List.of(server.endpoint(), member.endpoint()));
          awaitSeries(Integer.toHexString(id), member.endpoint(), "HEALTHY");
        }
      }
      connection.replaceEndpoints(List.of(server.endpoint()));

      Polling.await(
          "one member is left",
          ofSeconds(30),
          () -> tags("member").toList().equals(List.of("abc")));
    }
  }

  @Test
  void sanitizesAndTruncatesMemberNamesInLabelsAndLogs() {
    try (ScriptedServer other = ScriptedServer.start()) {
      identify(server, 1);
      identify(other, 2);
      var list = MemberListResponse.newBuilder();
      list.addMembersBuilder().setID(1).setName("a\r\nWARN \"b\" ${c}\\" + "x".repeat(10_000));
      list.addMembersBuilder().setID(2);
      MemberListResponse members = list.build();
      List.of(server, other)
          .forEach(
              each ->
                  each.on(
                      ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(members)));
      String label = "a__WARN__b____c__" + "x".repeat(46) + " (1)";
      Connection connection = connect(server.endpoint(), other.endpoint());
      try (connection) {
        awaitSeries(label, server.endpoint(), "HEALTHY");

        server.stop();

        awaitSeries(label, server.endpoint(), "NOT_CONNECTED");
        Polling.await(
            "the warning",
            ofSeconds(30),
            () -> log.text().contains("member " + label + " at " + server.endpoint()));
      }
    }
  }
}
