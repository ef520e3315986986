package dev.rondo.etcd.balancer;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a list of endpoints, as written in a variable, a file or a command line. */
final class EndpointText {
  /** White space, invisible characters such as a byte order mark, quotes, comma and semicolon. */
  private static final String SEPARATORS = "\\s\\p{Z}\\p{Cf}\\p{Pi}\\p{Pf}\"',;";

  private static final String SEPARATOR = "[" + SEPARATORS + "]";
  private static final String IP_V6_START = "\\p{XDigit}*:\\p{XDigit}*:";

  /** A list in brackets, as in JSON or from {@code List.toString}. */
  private static final Pattern BRACKETED =
      Pattern.compile(
          SEPARATOR + "*\\[(?!" + IP_V6_START + ")(.*)]" + SEPARATOR + "*", Pattern.DOTALL);

  /** A path may contain separators, so it ends only with its line or before the next URL. */
  private static final String SOCKET_FILE =
      "unixs?:.*?(?=" + SEPARATOR + "*$|" + SEPARATOR + "+(?:unixs?:|https?://))";

  /** A password may contain separators. It stays in one piece, so that messages can hide it. */
  private static final String HOST = "(?!" + SEPARATOR + ")(?s:.*@)?[^" + SEPARATORS + "]*";

  private static final Pattern ENDPOINT =
      Pattern.compile(SOCKET_FILE + "|" + HOST, Pattern.CASE_INSENSITIVE | Pattern.MULTILINE);

  private EndpointText() {}

  /** Returns the text of each endpoint, unchecked. */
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
