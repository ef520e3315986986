package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.Timings;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** All flags that have an effect. Picocli sets the fields. */
@Command(
    name = "rondo-companion-server",
    customSynopsis = {
      "rondo-companion-server [flags]",
      "       rondo-companion-server drill [flags]   (see drill --help)"
    },
    description = {Banner.TITLE, ""},
    footer = {
      "",
      "Flags take one dash or two. Each flag can also be set with an environment variable, such as",
      "ETCD_DATA_DIR for --data-dir.",
      "etcd's other flags are ignored with a warning, or rejected if ignoring them would mislead."
    },
    sortOptions = false,
    usageHelpWidth = 100)
final class ServerFlags {
  private final Findings findings;

  @Option(
      names = "--config-file",
      paramLabel = "FILE",
      description =
          "A YAML file in etcd's format. If it is given, etcd's flags and environment variables"
              + " are ignored.")
  private String configFile = "";

  @Mixin private MemberFlags members = new MemberFlags();
  @Mixin private StorageFlags storage = new StorageFlags();
  @Mixin private RequestFlags requests = new RequestFlags();
  @Mixin private TlsFlags tls = new TlsFlags();
  @Mixin private FrontFlags front = new FrontFlags();
  @Mixin private ConsoleFlags console = new ConsoleFlags();

  @Option(
      names = "--heartbeat-interval",
      paramLabel = "MILLIS",
      description = "Time between the leader's heartbeats. Default: ${DEFAULT-VALUE}.")
  private long heartbeatMillis = Timings.CI.heartbeat().toMillis();

  @Option(
      names = "--election-timeout",
      paramLabel = "MILLIS",
      description = "Time without a leader before an election. Default: ${DEFAULT-VALUE}.")
  private long electionMillis = Timings.CI.electionTimeout().toMillis();

  @Option(
      names = "--pre-vote",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Let a member start an election only if it could win (Raft pre-vote). Default: true.")
  private boolean preVote = true;

  @Option(
      names = "--strict-reconfig-check",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Reject membership changes that could cause a loss of quorum. Default: true.")
  private boolean strictReconfiguration = true;

  @Option(
      names = {"--watch-progress-notify-interval", "--experimental-watch-progress-notify-interval"},
      paramLabel = "TIME",
      description = "Time between progress notifications of a watch. Default: 10m.")
  private @Nullable Duration watchProgressInterval;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "debug, info, warn, error, panic or fatal. Default: info.")
  private LogLevel logLevel = LogLevel.INFO;

  @Option(names = "--version", versionHelp = true, description = "Show the versions.")
  private boolean wantsVersion;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean wantsHelp;

  ServerFlags(Findings findings) {
    this.findings = findings;
  }

  /** Answers {@code --help} or {@code --version}, and returns whether one was given. */
  boolean printHelpIfRequested() {
    if (wantsHelp) {
      CommandLine.usage(new ServerFlags(findings), System.out);
    } else if (wantsVersion) {
      System.out.println(Banner.versions());
    }
    return wantsHelp || wantsVersion;
  }

  /**
   * Returns a builder for the cluster that the flags describe.
   *
   * @throws IllegalArgumentException with a line for each flag that is unknown, invalid or refused,
   *     or that contradicts another
   */
  CompanionClusterBuilder cluster() {
    var cluster =
        CompanionCluster.builder().preVote(preVote).strictReconfiguration(strictReconfiguration);
    findings.check(
        () ->
            cluster.timings(
                new Timings(
                    Duration.ofMillis(electionMillis), Duration.ofMillis(heartbeatMillis))));
    findings.check(
        () -> Optional.ofNullable(watchProgressInterval).ifPresent(cluster::watchProgressInterval));
    tls.configure(cluster, findings);
    members.configure(cluster, tls.isEnabled(), findings);
    front.configure(cluster, tls.isEnabled(), findings);
    storage.configure(cluster, findings);
    requests.configure(cluster, findings);
    findings.check(() -> console.configure(cluster));
    findings.throwIfRefused();
    return cluster;
  }

  String configFile() {
    return configFile;
  }

  StorageFlags storage() {
    return storage;
  }

  TlsFlags tls() {
    return tls;
  }

  FrontFlags front() {
    return front;
  }

  ConsoleFlags console() {
    return console;
  }

  LogLevel logLevel() {
    return logLevel;
  }
}
