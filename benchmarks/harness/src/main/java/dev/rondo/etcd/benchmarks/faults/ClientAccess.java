package dev.rondo.etcd.benchmarks.faults;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a client needs to reach a cluster.
 *
 * @param dnsServer on the loopback address, if the endpoint has a name
 * @param user who logs in, with the same word as password
 * @param ca the CA certificate to trust, with TLS
 */
public record ClientAccess(
    List<String> endpoints,
    Optional<InetSocketAddress> dnsServer,
    Optional<String> user,
    Optional<Path> ca) {
  private static final String NONE = "-";

  /** Parses the result of {@link #toString}. */
  static ClientAccess parse(String text) {
    String[] words = text.split(" ", 4);
    return new ClientAccess(
        List.of(words[0].split(",", -1)),
        optional(words[1])
            .map(
                port ->
                    new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), Integer.parseInt(port))),
        optional(words[2]),
        optional(words[3]).map(Path::of));
  }

  private static Optional<String> optional(String word) {
    return word.equals(NONE) ? Optional.empty() : Optional.of(word);
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return String.join(
        " ",
        String.join(",", endpoints),
        dnsServer.map(server -> Integer.toString(server.getPort())).orElse(NONE),
        user.orElse(NONE),
        ca.map(Path::toString).orElse(NONE));
  }
}
