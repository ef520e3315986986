package dev.rondo.etcd.companion.http;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.AlarmType;
import dev.rondo.etcd.wire.RangeRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /livez} and {@code /readyz}, and below them a page for each of their checks. {@code
 * exclude=NAME} skips a check, and {@code verbose} lists the checks even if all pass.
 */
record ProbePage(Engine engine, List<ProbeCheck> checks) implements StatusPage {
  private static final CompletableFuture<Optional<String>> PASSED =
      completedFuture(Optional.empty());

  enum ProbeCheck {
    DATA_CORRUPTION,
    SERIALIZABLE_READ,
    LINEARIZABLE_READ;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record CheckResult(ProbeCheck check, Optional<String> problem) {
    String line() {
      return problem
          .map(reason -> "[-]" + check.label() + " failed: " + reason + "\n")
          .orElse("[+]" + check.label() + " ok\n");
    }
  }

  /** Returns the pages by their paths. */
  static Map<String, StatusPage> allOf(Engine engine) {
    var pages = new HashMap<String, StatusPage>();
    Map.of("/livez", List.of(ProbeCheck.SERIALIZABLE_READ), "/readyz", List.of(ProbeCheck.values()))
        .forEach(
            (path, checks) -> {
              pages.put(path, new ProbePage(engine, checks));
              for (var check : checks) {
                pages.put(path + "/" + check.label(), new ProbePage(engine, List.of(check)));
              }
            });
    return pages;
  }

  @Override
  public CompletableFuture<HttpReply> render(Map<String, List<String>> parameters) {
    var excluded = parameters.getOrDefault("exclude", List.of());
    var results =
        checks.stream()
            .filter(check -> !excluded.contains(check.label()))
            .map(check -> problem(check).thenApply(problem -> new CheckResult(check, problem)))
            .toList();
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done ->
                reply(
                    results.stream().map(CompletableFuture::join).toList(),
                    parameters.containsKey("verbose")));
  }

  private CompletableFuture<Optional<String>> problem(ProbeCheck check) {
    return switch (check) {
      case DATA_CORRUPTION ->
          engine.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
              ? failed("alarm activated: CORRUPT")
              : PASSED;
      case SERIALIZABLE_READ -> read(true);
      case LINEARIZABLE_READ -> engine.hasLeader() ? read(false) : failed("etcdserver: no leader");
    };
  }

  private static CompletableFuture<Optional<String>> failed(String reason) {
    return completedFuture(Optional.of(reason));
  }

  private CompletableFuture<Optional<String>> read(boolean isSerializable) {
    var read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setSerializable(isSerializable);
    return engine
        .range(read.build())
        .thenApply(response -> Optional.<String>empty())
        .exceptionally(
            failure ->
                Optional.of(
                    String.valueOf(requireNonNullElse(failure.getCause(), failure).getMessage())));
  }

  private static HttpReply reply(List<CheckResult> results, boolean isVerbose) {
    var lines = String.join("", results.stream().map(CheckResult::line).toList());
    return results.stream().allMatch(result -> result.problem().isEmpty())
        ? HttpReply.text(HttpResponseStatus.OK, (isVerbose ? lines : "") + "ok")
        : HttpReply.text(HttpResponseStatus.SERVICE_UNAVAILABLE, lines);
  }
}
