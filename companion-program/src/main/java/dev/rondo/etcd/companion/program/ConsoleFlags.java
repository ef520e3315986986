package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of the console. */
final class ConsoleFlags {
  @Option(
      names = "--console-port",
      paramLabel = "PORT",
      description =
          "Serve the console, a web page that shows calls and injects faults, on this port of"
              + " 127.0.0.1. Port 0 is any free port.")
  private @Nullable Integer port;

  @Option(
      names = "--console-token",
      paramLabel = "TOKEN",
      description =
          "The token that authorizes faults through the console. Default: a random token, printed"
              + " at startup.")
  private @Nullable String token;

  private String printedToken = "YOUR_TOKEN"; // one that the user chose is never printed

  void configure(CompanionClusterBuilder cluster) {
    if (port != null) {
      if (token == null) {
        token = UUID.randomUUID().toString();
        printedToken = token;
      }
      cluster.console(port, token);
    } else if (token != null) {
      throw new IllegalArgumentException("--console-token needs --console-port");
    }
  }

  /** Returns the banner's line. */
  String describe(Optional<String> consoleUrl) {
    return consoleUrl
        .map(url -> url + "/#token=" + printedToken)
        .orElse("off; --console-port=2378 shows your calls on a page, with buttons for faults");
  }
}
