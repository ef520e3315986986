package dev.rondo.etcd.spring.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.regex.Pattern;
import org.springframework.boot.origin.Origin;
import org.springframework.util.StringUtils;

/**
 * An etcd key in a configuration folder. It also serves as the {@link Origin} that Spring reports
 * for the properties that the key sets.
 */
record ConfigKey(String folder, KeyValue stored) implements Origin {
  private static final Pattern PROPERTY_NAME =
      Pattern.compile(
          "[\\w-]++(?:\\.[\\w$-]++|\\[[^\\[\\]\\p{C}\\uFFFD]++])*+",
          Pattern.UNICODE_CHARACTER_CLASS);
  private static final Pattern SLASH_OUTSIDE_BRACKETS = Pattern.compile("/(?![^\\[\\]]*+])");
  private static final Pattern LAST_LINE_END = Pattern.compile("\\r?\\n\\z");
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final int MAX_NAME_LENGTH = 1000;

  /** Returns the part of the key that follows the folder prefix. */
  String name() {
    return wholeKey().substring(folder.length());
  }

  private String wholeKey() {
    return new String(stored.key().toByteArray(), UTF_8);
  }

  /**
   * Returns whether this key is only a placeholder for a directory. Tools that display keys as a
   * tree write such keys.
   */
  boolean isFolderMarker() {
    return wholeKey().endsWith("/") && stored.value().isEmpty();
  }

  boolean isPropertyName() {
    return name().length() <= MAX_NAME_LENGTH && PROPERTY_NAME.matcher(propertyName()).matches();
  }

  private String propertyName() {
    return SLASH_OUTSIDE_BRACKETS.matcher(name()).replaceAll(".");
  }

  EtcdProperty asProperty() {
    return new EtcdProperty(propertyName(), LAST_LINE_END.matcher(text()).replaceFirst(""), this);
  }

  /** Returns the value without a byte order mark. */
  String text() {
    String text = new String(stored.value().toByteArray(), UTF_8);
    // UTF-16 text without a byte order mark can be well-formed UTF-8, so detect it by its zero
    // bytes.
    if (!Bytes.utf8(text).equals(stored.value()) || text.contains("\0")) {
      throw refused("has a value that is not UTF-8 text");
    }
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  EtcdConfigurationException refused(String reason) {
    return new EtcdConfigurationException(this + " " + reason);
  }

  @Override
  public String toString() {
    String printable = StringUtils.truncate(wholeKey(), 200).replaceAll("\\p{C}", "?");
    return "etcd key \"" + printable + "\" (revision " + stored.modRevision().value() + ")";
  }
}
