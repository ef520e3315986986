package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.Contestant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the results in Markdown, with the goals that Rondo misses. */
final class FailoverTable {
  private final FailoverSettings failoverSettings;
  private final StringBuilder text = new StringBuilder();
  private final List<String> missed = new ArrayList<>();
  private int judged;

  private FailoverTable(FailoverSettings failoverSettings) {
    this.failoverSettings = failoverSettings;
  }

  static String of(
      FailoverResults failoverResults, FailoverSettings failoverSettings, String etcd) {
    FailoverTable failoverTable = new FailoverTable(failoverSettings);
    failoverTable.print(failoverResults.summaries(), etcd);
    return failoverTable.text.toString();
  }

  private void print(Map<FailoverRow, Map<String, Summary>> summaries, String etcd) {
    line(
        "Three members of %s, %d processors, Java %s; for each client %d readers and %d writers that"
            + " pause for %d ms after each call. Members are down, frozen or silent for %d s."
            + " Medians of %d rounds, and the sums of calls.",
        etcd,
        Runtime.getRuntime().availableProcessors(),
        Runtime.version().feature(),
        failoverSettings.readers(),
        failoverSettings.writers(),
        failoverSettings.pause().toMillis(),
        failoverSettings.fault().toSeconds(),
        failoverSettings.rounds());
    line("");
    line(
        "| transport | fault | victim | client | failed reads | failed writes (unknown)"
            + " | longest gap of a reader | of all readers | of a writer | used again after | throughput"
            + " | applied twice | Rondo's gaps / the best of the others' |");
    line("|---|---|---|---|--:|--:|--:|--:|--:|--:|--:|--:|---|");
    summaries.forEach(this::rows);
    line("");
    if (judged > 0) {
      line(
          "Rondo's goal (gaps under a silent follower at most %.2f of the best of the others',"
              + " everything else within %.2f): %s.",
          Judgement.SILENT_LIMIT,
          Judgement.LIMIT,
          missed.isEmpty()
              ? "kept in all rows"
              : "missed in %d of %d rows: ".formatted(missed.size(), judged)
                  + String.join("; ", missed));
    }
  }

  private void rows(FailoverRow failoverRow, Map<String, Summary> clients) {
    clients.forEach(
        (client, summary) ->
            line(
                "| %s | %s | %s | %s | %s | %s | %s | %s | %s | %s | %.2f | %d | %s |",
                failoverRow.transport(),
                failoverRow.fault(),
                failoverRow.victim(),
                client,
                summary.failedReads(),
                summary.failedWrites()
                    + (client.startsWith(Contestant.RONDO)
                        ? " (" + summary.unknownWrites() + ")"
                        : ""),
                seconds(summary.readGap()),
                seconds(summary.allReadersGap()),
                seconds(summary.writeGap()),
                usedAgain(summary),
                summary.throughput(),
                summary.appliedTwice(),
                client.equals(Contestant.RONDO) ? judge(failoverRow, clients) : ""));
  }

  private String judge(FailoverRow failoverRow, Map<String, Summary> clients) {
    Summary rondo = clients.get(Contestant.RONDO);
    List<Summary> others =
        clients.entrySet().stream()
            .filter(client -> !client.getKey().contains(Contestant.RONDO))
            .map(Map.Entry::getValue)
            .toList();
    if (rondo == null || others.isEmpty()) {
      return "";
    }
    Judgement judgement = new Judgement(failoverRow, rondo, others, failoverSettings.pause());
    judged++;
    if (!judgement.isKept()) {
      missed.add(failoverRow.toString());
    }
    return judgement.toString();
  }

  private static String seconds(double seconds) {
    return String.format(Locale.ROOT, "%.3f s", seconds);
  }

  private String usedAgain(Summary summary) {
    return Double.isInfinite(summary.usedAgain())
        ? "not within " + failoverSettings.after().toSeconds() + " s"
        : seconds(summary.usedAgain());
  }

  private void line(String format, Object... arguments) {
    text.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
