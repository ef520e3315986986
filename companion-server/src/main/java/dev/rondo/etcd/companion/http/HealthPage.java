package dev.rondo.etcd.companion.http;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.RangeRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /health}. A member is healthy if there is no alarm, it knows a leader, and a read
 * succeeds. {@code exclude=NOSPACE} ignores that alarm, and {@code serializable=true} the other
 * members.
 */
record HealthPage(Engine engine) implements StatusPage {
  private static final String NO_PROBLEM = "";

  @Override
  public CompletableFuture<HttpReply> render(Map<String, List<String>> parameters) {
    var excluded = parameters.getOrDefault("exclude", List.of());
    boolean isLocal = parameters.getOrDefault("serializable", List.of()).contains("true");
    return problem(excluded, isLocal).thenApply(HealthPage::reply);
  }

  private CompletableFuture<String> problem(List<String> excluded, boolean isLocal) {
    for (var alarm : engine.alarms()) {
      if (!excluded.contains(alarm.getAlarm().name())) {
        return CompletableFuture.completedFuture("ALARM " + alarm.getAlarm());
      }
    }
    if (!isLocal && !engine.hasLeader()) {
      return CompletableFuture.completedFuture("RAFT NO LEADER");
    }
    var read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setSerializable(isLocal);
    return engine
        .range(read.build())
        .thenApply(response -> NO_PROBLEM)
        .exceptionally(
            failure ->
                "RANGE ERROR:" + requireNonNullElse(failure.getCause(), failure).getMessage());
  }

  private static HttpReply reply(String problem) {
    boolean isHealthy = problem.equals(NO_PROBLEM);
    var health = new JsonObject();
    health.addProperty("health", Boolean.toString(isHealthy));
    health.addProperty("reason", problem);
    return HttpReply.json(
        isHealthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, health);
  }
}
