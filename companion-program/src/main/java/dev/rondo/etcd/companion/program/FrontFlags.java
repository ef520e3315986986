package dev.rondo.etcd.companion.program;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.companion.CompanionFront;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of the load balancer in front of the members. */
final class FrontFlags {
  /** That of {@code etcd gateway}. */
  private static final int DEFAULT_PORT = 23_790;

  @Option(
      names = "--front",
      paramLabel = "KIND",
      description =
          "Start a load balancer in front of the members: 'connections' for L4 (TCP), or"
              + " 'requests' for L7 (gRPC).")
  private @Nullable CompanionFront kind;

  @Option(
      names = "--front-port",
      paramLabel = "PORT",
      description =
          "The load balancer's port, on the first member's host. Port 0 is any free port. Default: "
              + DEFAULT_PORT
              + ".")
  private @Nullable Integer port;

  void configure(CompanionClusterBuilder cluster, boolean hasTls, Findings findings) {
    if (kind == null) {
      if (port != null) {
        findings.refuse("--front-port needs --front");
      }
      return;
    }
    if (balancesRequests() && hasTls) {
      findings.refuse(
          "--front=requests does not support TLS: use --front=connections, or remove --cert-file");
    }
    try {
      cluster.front(kind, requireNonNullElse(port, DEFAULT_PORT));
    } catch (IllegalArgumentException e) {
      findings.refuse("--front-port: " + e.getMessage());
    }
  }

  boolean balancesRequests() {
    return kind == CompanionFront.REQUESTS;
  }
}
