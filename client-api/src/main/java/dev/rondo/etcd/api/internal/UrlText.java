package dev.rondo.etcd.api.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shows a refused URL in a message, or a refused name that may be a URL by mistake. */
public final class UrlText {
  private static final Pattern SCHEME = Pattern.compile("\\w+://");

  private UrlText() {}

  /** Returns {@code url} in double quotes, without anything that may be a password. */
  public static String quoted(String url) {
    int at = url.lastIndexOf('@'); // a slash in a password would end the authority early
    if (at < 0) {
      return '"' + url + '"';
    }
    Matcher scheme = SCHEME.matcher(url);
    return '"' + (scheme.lookingAt() ? scheme.group() : "") + "***" + url.substring(at) + '"';
  }
}
