package dev.rondo.etcd.companion.console;

/** The port of the console, and the token for requests that change something. */
public record ConsoleSettings(int port, String token) {
  /** Checks both. The token must fit into a URL and a header as it is. */
  public ConsoleSettings {
    if (port < 0 || port > 65535) {
      throw new IllegalArgumentException("the console's port must be 0 to 65535, but was " + port);
    }
    if (!token.matches("[\\w.~-]{1,200}")) {
      throw new IllegalArgumentException(
          "the console's token must be 1 to 200 characters from A-Z a-z 0-9 . _ ~ -");
    }
  }

  /** Leaves out the token. */
  @Override
  public String toString() {
    return "console on port " + port;
  }
}
