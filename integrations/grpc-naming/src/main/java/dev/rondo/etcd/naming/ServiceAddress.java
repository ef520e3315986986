package dev.rondo.etcd.naming;

import dev.rondo.etcd.api.Codec;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address at which callers reach one instance of a service, with optional metadata. Immutable.
 *
 * @param host a host name or an IP address. Brackets around an IPv6 address are removed.
 * @param port the port, from 1 to 65535
 * @param metadata any further information about the instance that its callers need
 */
public record ServiceAddress(String host, int port, Map<String, String> metadata) {
  private static final Pattern HOST =
      Pattern.compile("[\\w.-]{1,254}|\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(%[\\w.-]+)?");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");

  /**
   * Validates the host and the port, and copies the metadata.
   *
   * @throws IllegalArgumentException if the host is malformed, or the port is out of range
   */
  public ServiceAddress {
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (!HOST.matcher(host).matches()) {
      // The message omits the host, because a URL that is passed by mistake may contain a password.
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
   * Returns the codec for registry entries in the JSON format of etcd's Go package {@code
   * naming/endpoints}. The codec rejects entries larger than 256 KiB, both when encoding and when
   * decoding.
   *
   * <p>Go allows any JSON value as metadata. If that value is a JSON object, each of its fields
   * becomes a metadata entry, and a field value that is not a string becomes its JSON text. Any
   * other kind of metadata is ignored.
   */
  public static Codec<ServiceAddress> codec() {
    return new AddressCodec();
  }

  /** Returns {@code host:port}, with brackets around an IPv6 address. */
  public String hostAndPort() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns {@code host:port}. The metadata is omitted, because it may contain secrets. */
  @Override
  public String toString() {
    return hostAndPort();
  }
}
