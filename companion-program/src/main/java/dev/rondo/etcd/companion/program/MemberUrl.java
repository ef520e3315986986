package dev.rondo.etcd.companion.program;

import java.util.List;
import java.util.regex.Pattern;

/** A URL in a flag. {@link java.net.URI} would refuse host names with an underscore. */
record MemberUrl(String scheme, String host, int port) {
  private static final Pattern URL =
      Pattern.compile("(https?)://([\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})(/.*)?");
  private static final int HIGHEST_PORT = 65_535;

  /** Keeps the client ports from 2379 on apart from the peer ports from 2380 on. */
  private static final int PORT_STEP = 2;

  /**
   * Returns the URLs of the member {@code number}: its own if the list has one for each member, and
   * otherwise all of them, with the ports of that member.
   */
  static List<MemberUrl> select(String flag, String list, int number, int members) {
    var urls = List.of(list.split(",", -1));
    return urls.size() == members
        ? List.of(parse(flag, urls.get(number), 0))
        : urls.stream().map(url -> parse(flag, url, number * PORT_STEP)).toList();
  }

  /** Messages do not quote the URL, which might contain a password. */
  private static MemberUrl parse(String flag, String text, int portOffset) {
    var url = URL.matcher(text.strip());
    if (!url.matches()) {
      throw new IllegalArgumentException(
          flag + " takes URLs of the form http://host:port or https://host:port");
    }
    if (url.group(4) != null) {
      throw new IllegalArgumentException(
          flag + " takes URLs without a path: remove what follows the port");
    }
    int first = Integer.parseInt(url.group(3));
    int port = first == 0 ? 0 : first + portOffset;
    if (port > HIGHEST_PORT) {
      throw new IllegalArgumentException(
          flag + " takes ports up to " + HIGHEST_PORT + ", but a member's port would be " + port);
    }
    return new MemberUrl(url.group(1), url.group(2), port);
  }

  boolean hasTls() {
    return scheme.equals("https");
  }

  @Override
  public String toString() {
    return scheme + "://" + host + ":" + port;
  }
}
