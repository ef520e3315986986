package dev.rondo.etcd.naming;

import dev.rondo.etcd.api.Codec;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where an instance of a service listens.
 *
 * @param host a name or an IP address; brackets around an IPv6 address are removed
 * @param port from 1 to 65535
 * @param metadata anything that callers want to know about the instance
 */
public record ServiceAddress(String host, int port, Map<String, String> metadata) {
  private static final Pattern HOST =
      Pattern.compile("[\\w.-]{1,254}|\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(%[\\w.-]+)?");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");

  /** Checks host and port, and copies the metadata. */
  public ServiceAddress {
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (!HOST.matcher(host).matches()) {
      // It is not quoted, because a URL in its place may contain a password.
      throw new IllegalArgumentException(
          "host must be an ASCII host name or an IP address, without a scheme or port");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("port must be from 1 to 65535, but was " + port);
    }
    metadata = Map.copyOf(metadata);
  }

  /** Creates an address without metadata. */
  public ServiceAddress(String host, int port) {
    this(host, port, Map.of());
  }

  static ServiceAddress parse(String hostAndPort, Map<String, String> metadata) {
    Matcher parts = HOST_AND_PORT.matcher(hostAndPort);
    if (!parts.matches()) {
      throw new IllegalArgumentException("an address must be host:port");
    }
    return new ServiceAddress(parts.group(1), Integer.parseInt(parts.group(2)), metadata);
  }

  /**
   * Returns the codec for the JSON of etcd's Go package {@code naming/endpoints}. Go allows any
   * JSON as metadata. The codec reads the fields of an object, each as JSON unless it is a string,
   * and ignores other metadata. It neither reads nor writes an entry of more than 256 KiB.
   */
  public static Codec<ServiceAddress> codec() {
    return new AddressCodec();
  }

  /** Returns {@code host:port}, with brackets around an IPv6 address. */
  public String hostAndPort() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns host and port, but not the metadata, which may be secret. */
  @Override
  public String toString() {
    return hostAndPort();
  }
}
