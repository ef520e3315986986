package dev.rondo.etcd.balancer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;

/** Builds the user agent that Rondo sends to servers. gRPC appends its own name and version. */
final class UserAgent {
  static final String RONDO = "rondo/" + version();

  private UserAgent() {}

  /** Returns a user agent that has the application's name in front of Rondo's name. */
  static String of(String application) {
    if (!application.matches("\\p{Print}+")) {
      throw new IllegalArgumentException("userAgent must have only printable ASCII characters");
    }
    return application + " " + RONDO;
  }

  /**
   * Reads Rondo's version from a resource instead of the jar manifest, because the manifest is lost
   * when Rondo is bundled into another jar.
   */
  private static String version() {
    try (InputStream file = UserAgent.class.getResourceAsStream("version.txt")) {
      return file == null ? "unknown" : new String(file.readAllBytes(), US_ASCII).strip();
    } catch (IOException e) {
      return "unknown";
    }
  }
}
