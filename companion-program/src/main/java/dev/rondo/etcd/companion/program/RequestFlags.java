package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionAuthRules;
import dev.rondo.etcd.companion.CompanionClusterBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for the limits of requests, and for the tokens that they carry. */
final class RequestFlags {
  /** The most that {@link CompanionClusterBuilder#maxRequestBytes} takes. */
  private static final int MOST_BYTES = 32 << 20;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "BYTES",
      description = "Maximum size of a write, up to 32 MiB. Default: 1572864.")
  private @Nullable Long maxBytes;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      description = "Maximum number of operations in each branch of a transaction. Default: 128.")
  private @Nullable Long maxTxnOps;

  @Option(
      names = "--auth-token",
      paramLabel = "KIND",
      description = "The type of authentication token. Only 'simple' is supported.")
  private String tokenKind = "";

  @Option(
      names = "--auth-token-ttl",
      paramLabel = "SECONDS",
      description = "How long a token stays valid after its last use. Default: 300.")
  private int tokenSeconds;

  @Option(
      names = "--auth-rules",
      paramLabel = "VERSION",
      description = "The etcd version whose permission rules apply: 3.5 or 3.7. Default: 3.5.")
  private String authRules = "3.5";

  void configure(CompanionClusterBuilder cluster, Findings findings) {
    if (maxBytes != null && isAtLeast(1, maxBytes, "--max-request-bytes", findings)) {
      if (maxBytes > MOST_BYTES) {
        findings.warn(
            "--max-request-bytes is lowered to "
                + (MOST_BYTES >> 20)
                + " MiB, the companion's maximum");
      }
      cluster.maxRequestBytes((int) Math.min(maxBytes, MOST_BYTES));
    }
    if (maxTxnOps != null && isAtLeast(1, maxTxnOps, "--max-txn-ops", findings)) {
      cluster.maxTxnOps((int) Math.min(maxTxnOps, Integer.MAX_VALUE));
    }
    // As in etcd, 0 stands for the default.
    if (isAtLeast(0, tokenSeconds, "--auth-token-ttl", findings) && tokenSeconds > 0) {
      cluster.tokenTtl(Duration.ofSeconds(tokenSeconds));
    }
    switch (authRules) {
      case "3.5" -> cluster.authRules(CompanionAuthRules.ETCD_3_5);
      case "3.7" -> cluster.authRules(CompanionAuthRules.ETCD_3_7);
      default -> findings.refuse("--auth-rules must be 3.5 or 3.7");
    }
    switch (tokenKind.split(",", 2)[0]) { // options may follow
      case "", "simple" -> {}
      case "jwt" ->
          findings.refuse(
              "--auth-token=jwt is not supported: the companion has only simple tokens;"
                  + " remove the flag");
      default -> findings.refuse("--auth-token must be simple");
    }
  }

  private static boolean isAtLeast(int least, long value, String flag, Findings findings) {
    if (value < least) {
      findings.refuse(flag + " must be at least " + least + ", but was " + value);
    }
    return value >= least;
  }
}
