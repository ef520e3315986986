package dev.rondo.etcd.companion.program;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.etcd.companion.program.drill.DrillFault;
import dev.rondo.etcd.companion.program.drill.DrillSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The flags that {@code drill} takes beside those of the server. */
@Command(
    customSynopsis = "rondo-companion-server drill [flags]",
    description = {
      "Starts three members, waits for your application to send requests, injects a series of",
      "faults, and reports for each fault whether your application kept working.",
      ""
    },
    footer = {
      "",
      "The server's flags work too, such as --listen-client-urls, --front and --console-port.",
      "Exit codes: 0 passed, 4 failed, 5 not completed."
    },
    sortOptions = false,
    usageHelpWidth = 100)
final class DrillFlags {
  /** Fewer members have no quorum during a fault. */
  static final int MIN_MEMBERS = 3;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description = "The faults to run, in order. Default: ${COMPLETION-CANDIDATES}.")
  private List<DrillFault> faults = new ArrayList<>(List.of(DrillFault.values()));

  @Option(
      names = "--length",
      paramLabel = "TIME",
      description = "How long a fault lasts. Default: 8s.")
  private Duration length = Duration.ofSeconds(8);

  @Option(
      names = "--limit",
      paramLabel = "TIME",
      description =
          "A client fails if one call takes longer than this, or if no call succeeds for longer"
              + " than this. Default: 5s.")
  private Duration limit = Duration.ofSeconds(5);

  @Option(
      names = "--max-failed",
      paramLabel = "N",
      description = "How many of a client's attempts may fail during one fault. Default: no limit.")
  private long maxFailed = Long.MAX_VALUE;

  @Option(
      names = "--max-slow",
      paramLabel = "PERCENT",
      description =
          "The percentage of a client's calls, per gRPC method, that may go to the slow member."
              + " Default: 10, or 100 with --front=requests.")
  private @Nullable Integer maxSlow;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "How many clients with different user agents to wait for. Default: 1.")
  private int clients = 1;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "How long to wait for the clients. Default: 5m.")
  private Duration startTimeout = Duration.ofMinutes(5);

  static DrillFault fault(String name) {
    var all = List.of(DrillFault.values());
    return all.stream()
        .filter(fault -> fault.toString().equals(name))
        .findAny()
        .orElseThrow(
            () -> new TypeConversionException("must be one of " + all + ", but was " + name));
  }

  /**
   * Returns the settings for a cluster of this size.
   *
   * @param frontChoosesMembers whether clients have no way to avoid a slow member
   * @throws IllegalArgumentException if a value is invalid
   */
  DrillSettings settings(int members, boolean frontChoosesMembers) {
    int maxSlowPercent =
        requireNonNullElse(
            maxSlow, frontChoosesMembers ? 100 : DrillSettings.DEFAULT_MAX_SLOW_PERCENT);
    require(
        members >= MIN_MEMBERS,
        "a drill needs at least " + MIN_MEMBERS + " members, but --members was " + members);
    require(!faults.isEmpty(), "--faults must list at least one fault");
    require(!length.isZero(), "--length must be positive");
    require(!limit.isZero(), "--limit must be positive");
    require(!startTimeout.isZero(), "--wait must be positive");
    require(maxFailed >= 0, "--max-failed must be at least 0, but was " + maxFailed);
    require(
        maxSlowPercent >= 0 && maxSlowPercent <= 100,
        "--max-slow must be from 0 to 100, but was " + maxSlowPercent);
    require(clients >= 1, "--clients must be at least 1, but was " + clients);
    return new DrillSettings(
        faults, length, limit, maxFailed, clients, startTimeout, maxSlowPercent);
  }

  private static void require(boolean condition, String refusal) {
    if (!condition) {
      throw new IllegalArgumentException(refusal);
    }
  }
}
