package dev.rondo.etcd.balancer;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a list of endpoints as people write it in an environment variable, a file or a command
 * line.
 */
final class EndpointText {
  /** White space, invisible characters such as a byte order mark, quotes, comma and semicolon. */
  private static final String SEPARATORS = "\\s\\p{Z}\\p{Cf}\\p{Pi}\\p{Pf}\"',;";

  private static final String SEPARATOR = "[" + SEPARATORS + "]";
  private static final String IP_V6_START = "\\p{XDigit}*:\\p{XDigit}*:";

  /** Matches a list in brackets, such as a JSON array or the result of {@code List.toString}. */
  private static final Pattern BRACKETED =
      Pattern.compile(
          SEPARATOR + "*\\[(?!" + IP_V6_START + ")(.*)]" + SEPARATOR + "*", Pattern.DOTALL);

  /**
   * Matches a Unix domain socket URL. A file path may contain separator characters, so the match
   * extends to the end of the line or to the next URL.
   */
  private static final String SOCKET_FILE =
      "unixs?:.*?(?=" + SEPARATOR + "*$|" + SEPARATOR + "+(?:unixs?:|https?://))";

  /**
   * Matches any other endpoint. Everything up to an {@code @} stays in one piece, even if it
   * contains separators, so that error messages can recognize and hide a password.
   */
  private static final String HOST = "(?!" + SEPARATOR + ")(?s:.*@)?[^" + SEPARATORS + "]*";

  private static final Pattern ENDPOINT =
      Pattern.compile(SOCKET_FILE + "|" + HOST, Pattern.CASE_INSENSITIVE | Pattern.MULTILINE);

  private EndpointText() {}

  /** Returns the text of each endpoint, without validating it. */
  static List<String> split(String text) {
    Matcher bracketed = BRACKETED.matcher(text);
    return ENDPOINT
        .matcher(bracketed.matches() ? bracketed.group(1) : text)
        .results()
        .map(MatchResult::group)
        .filter(endpoint -> !endpoint.isEmpty())
        .toList();
  }
}
