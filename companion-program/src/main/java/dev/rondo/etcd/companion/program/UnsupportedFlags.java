package dev.rondo.etcd.companion.program;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The flags of etcd that have no effect here. One is refused if its value promises something on
 * which a user would rely, and otherwise ignored.
 */
final class UnsupportedFlags {
  private static final String ANY = ".*";
  private static final String OFF = "(?i)|false|f|0|off";
  private static final String ONE_PROCESS =
      "all members run in this process; use --members to set their number";
  private static final String TLS_FLAGS =
      "the only supported TLS settings are --cert-file, --key-file and --trusted-ca-file";

  /**
   * Flags with the same reason.
   *
   * @param harmless matches the values that are ignored
   * @param names separated by white space
   */
  private record FlagGroup(String harmless, String reason, String names) {}

  private static final List<FlagGroup> GROUPS =
      List.of(
          new FlagGroup(
              ANY,
              "all members run in this process and do not communicate over a network",
              """
              initial-cluster-token discovery-fallback discovery-proxy discovery-srv-name
              peer-cert-file peer-key-file peer-client-cert-auth peer-trusted-ca-file peer-crl-file
              peer-cert-allowed-cn peer-cert-allowed-hostname peer-auto-tls peer-client-cert-file
              peer-client-key-file experimental-peer-skip-client-san-verification
              raft-read-timeout raft-write-timeout
              """),
          new FlagGroup(
              ANY,
              "the companion stores data in its own way",
              """
              max-snapshots max-wals backend-bbolt-freelist-type backend-batch-interval
              backend-batch-limit experimental-initial-corrupt-check experimental-corrupt-check-time
              experimental-compact-hash-check-enabled experimental-compact-hash-check-time
              experimental-compaction-batch-limit experimental-compaction-sleep-interval
              experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist
              experimental-memory-mlock experimental-txn-mode-write-with-shared-buffer
              experimental-bootstrap-defrag-threshold-megabytes
              experimental-stop-grpc-service-on-defrag
              """),
          new FlagGroup(
              ANY,
              "the log goes to standard error, and only --log-level can be configured",
              """
              logger log-outputs log-format log-package-levels debug enable-log-rotation
              log-rotation-config-json experimental-warning-apply-duration
              """),
          new FlagGroup(
              ANY,
              "the companion has no such setting",
              """
              initial-election-tick-advance max-concurrent-streams grpc-keepalive-min-time
              grpc-keepalive-interval grpc-keepalive-timeout socket-reuse-port socket-reuse-address
              client-cert-file client-key-file self-signed-cert-validity metrics enable-pprof
              v2-deprecation proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
              proxy-write-timeout proxy-read-timeout experimental-downgrade-check-time
              experimental-enable-distributed-tracing experimental-distributed-tracing-address
              experimental-distributed-tracing-service-name
              experimental-distributed-tracing-instance-id
              experimental-distributed-tracing-sampling-rate
              """),
          new FlagGroup(ANY, "the companion hashes passwords in its own way", "bcrypt-cost"),
          new FlagGroup(ANY, "all data is stored in --data-dir", "wal-dir"),
          new FlagGroup(ANY, "only the v3 API is served", "enable-v2 experimental-enable-v2v3"),
          // Several URLs are harmless if they have the same name. etcd skips empty entries.
          new FlagGroup(",*(?:([^=,]*)=[^,]*(?:,+\\1=[^,]*)*,*)?", ONE_PROCESS, "initial-cluster"),
          new FlagGroup("new", ONE_PROCESS, "initial-cluster-state"),
          new FlagGroup(OFF, ONE_PROCESS, "discovery discovery-srv force-new-cluster proxy"),
          new FlagGroup("", "HTTP is served at --listen-client-urls", "listen-client-http-urls"),
          new FlagGroup(ANY, "the gateway is always on", "enable-grpc-gateway"),
          new FlagGroup(
              "\\*?", "use --listen-client-urls to limit who can connect", "host-whitelist"),
          new FlagGroup(OFF, TLS_FLAGS, "auto-tls"));

  /** These restrict TLS, and so promise nothing without it. */
  private static final List<FlagGroup> TLS_GROUPS =
      List.of(
          new FlagGroup("|TLS1\\.2", "TLS 1.2 and 1.3 are served", "tls-min-version"),
          new FlagGroup("|TLS1\\.3", "TLS 1.2 and 1.3 are served", "tls-max-version"),
          new FlagGroup(
              OFF, TLS_FLAGS, "cipher-suites client-crl-file client-cert-allowed-hostname"));

  private UnsupportedFlags() {}

  /** Declares the flags, as hidden options. */
  static void addTo(CommandSpec command) {
    for (var group : Stream.concat(GROUPS.stream(), TLS_GROUPS.stream()).toList()) {
      for (var name : group.names().strip().split("\\s+", -1)) {
        command.addOption(
            OptionSpec.builder("--" + name)
                .type(String.class)
                .arity("0..1")
                .fallbackValue("true")
                .hidden(true)
                .userObject(group)
                .build());
      }
    }
  }

  /** Warns of one of these flags, or refuses it if ignoring it would mislead. */
  static void check(OptionSpec given, boolean hasTls, Findings findings) {
    var group = (FlagGroup) given.userObject();
    String value = given.getValue();
    if (!hasTls && TLS_GROUPS.contains(group)) {
      findings.warn(given.longestName() + " is ignored: there is no TLS without --cert-file");
    } else if (value.matches(group.harmless())) {
      findings.warn(given.longestName() + " is ignored: " + group.reason());
    } else {
      findings.refuse(
          given.longestName() + " is not supported: " + group.reason() + ". Remove this setting");
    }
  }
}
