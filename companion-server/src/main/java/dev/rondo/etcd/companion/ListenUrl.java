package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.rpc.MemberPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Where a member is to listen. The host stays as the user wrote it. */
record ListenUrl(boolean hasTls, String host, int port, boolean isForMetrics) {
  private static final int HIGHEST_PORT = 65_535;

  /** {@link java.net.URI} would refuse host names with an underscore. */
  private static final Pattern URL =
      Pattern.compile("http(s?)://([\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})");

  static ListenUrl parse(String text, boolean isForMetrics) {
    var url = URL.matcher(text);
    if (!url.matches()) {
      throw new IllegalArgumentException(
          "url must have the form http://host:port or https://host:port");
    }
    int port = checkPort(Integer.parseInt(url.group(3)));
    return new ListenUrl(!url.group(1).isEmpty(), url.group(2), port, isForMetrics);
  }

  static int checkPort(int port) {
    if (port < 0 || port > HIGHEST_PORT) {
      throw new IllegalArgumentException("port must be 0 to " + HIGHEST_PORT + ", but was " + port);
    }
    return port;
  }

  MemberPort resolve() {
    try {
      var address = new InetSocketAddress(InetAddress.getAllByName(host)[0], port);
      return new MemberPort(address, hasTls, isForMetrics);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(
          "unknown host "
              + host
              + "; listen on a host name or IP address of this machine, such as 127.0.0.1",
          e);
    }
  }

  ListenUrl withPort(int reserved) {
    return new ListenUrl(hasTls, host, reserved, isForMetrics);
  }

  /** Puts IPv6 addresses in brackets. */
  @Override
  public String toString() {
    var urlHost = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    return (hasTls ? "https://" : "http://") + urlHost + ":" + port;
  }
}
