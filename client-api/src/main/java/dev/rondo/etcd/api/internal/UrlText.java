package dev.rondo.etcd.api.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats an invalid URL for an error message, without revealing a password that the URL may
 * contain. It is also used for invalid names, such as a domain name, because the user may have
 * passed a URL by mistake.
 */
public final class UrlText {
  private static final Pattern SCHEME = Pattern.compile("\\w+://");

  private UrlText() {}

  /**
   * Returns {@code url} in double quotes. Everything between the scheme and the last {@code @} is
   * replaced with {@code ***}, because that part may contain a password.
   */
  public static String quoted(String url) {
    int at = url.lastIndexOf('@'); // search the whole URL, because a password may contain a slash
    if (at < 0) {
      return '"' + url + '"';
    }
    Matcher scheme = SCHEME.matcher(url);
    return '"' + (scheme.lookingAt() ? scheme.group() : "") + "***" + url.substring(at) + '"';
  }
}
