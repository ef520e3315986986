package dev.rondo.etcd.examples.observability;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Prints spans and meters. */
final class Report {
  private static final AttributeKey<String> FAILED_ATTEMPTS =
      AttributeKey.stringKey("etcd.failed_attempts");

  private Report() {}

  /** Prints each span below its parent. */
  static void printTrace(List<SpanData> spans) {
    printChildren(SpanId.getInvalid(), spans, "");
  }

  private static void printChildren(String parent, List<SpanData> spans, String indent) {
    for (SpanData span : spans) {
      if (span.getParentSpanId().equals(parent)) {
        long millis =
            TimeUnit.NANOSECONDS.toMillis(span.getEndEpochNanos() - span.getStartEpochNanos());
        String failed = span.getAttributes().get(FAILED_ATTEMPTS);
        System.out.printf(
            "%s%s: %s ms%s%n",
            indent, span.getName(), millis, failed == null ? "" : ", after " + failed);
        printChildren(span.getSpanId(), spans, indent + "  ");
      }
    }
  }

  /** Prints the client's meters that are above zero. */
  static void printMeters(MeterRegistry registry) {
    registry.getMeters().stream()
        .filter(meter -> meter.getId().getName().startsWith("etcd.") && value(meter) > 0)
        .map(Report::describe)
        .sorted()
        .forEach(System.out::println);
  }

  private static String describe(Meter meter) {
    String tags =
        meter.getId().getTags().stream()
            .filter(tag -> !tag.getKey().equals("error"))
            .map(tag -> " " + tag.getValue())
            .collect(Collectors.joining());
    String mean =
        meter instanceof Timer timer
            ? ", mean " + Math.round(timer.mean(TimeUnit.MILLISECONDS)) + " ms"
            : "";
    return meter.getId().getName() + tags + ": " + Math.round(value(meter)) + mean;
  }

  /** Returns the value of a gauge or counter, or the count of a timer. */
  private static double value(Meter meter) {
    return meter.measure().iterator().next().getValue();
  }
}
