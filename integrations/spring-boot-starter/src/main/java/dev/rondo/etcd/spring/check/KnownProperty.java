package dev.rondo.etcd.spring.check;

import dev.rondo.etcd.spring.autoconfigure.EtcdLockProperties;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.discovery.RegistryProperties;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * One of the starter's properties.
 *
 * @param owner the {@code @ConfigurationProperties} record that declares the property
 */
record KnownProperty(ConfigurationPropertyName name, Class<?> type, Class<?> owner) {
  static final ConfigurationPropertyName PREFIX =
      ConfigurationPropertyName.of(EtcdProperties.PREFIX);

  /** All properties, including those of features that are off or whose library is missing. */
  static final List<KnownProperty> ALL =
      Stream.of(EtcdProperties.class, EtcdLockProperties.class, RegistryProperties.class)
          .flatMap(KnownProperty::declaredBy)
          .distinct()
          .toList();

  /** Conditions read {@code enabled} before anything is bound, so a record need not declare it. */
  private static Stream<KnownProperty> declaredBy(Class<?> owner) {
    var prefix =
        ConfigurationPropertyName.of(owner.getAnnotation(ConfigurationProperties.class).value());
    return Stream.concat(
        under(prefix, owner, owner),
        Stream.of(new KnownProperty(prefix.append("enabled"), Boolean.class, owner)));
  }

  private static Stream<KnownProperty> under(
      ConfigurationPropertyName name, Class<?> type, Class<?> owner) {
    return type.isRecord()
        ? Stream.of(type.getRecordComponents())
            .flatMap(part -> under(name.append(dashed(part)), part.getType(), owner))
        : Stream.of(new KnownProperty(name, type, owner));
  }

  private static String dashed(RecordComponent part) {
    return DataObjectPropertyName.toDashedForm(part.getName());
  }

  /**
   * Returns whether {@code given} sets this property, or an element or key of it.
   *
   * @param isVariable whether {@code given} comes from an environment variable, where an underscore
   *     stands for both a dot and a dash
   */
  boolean isSetBy(ConfigurationPropertyName given, boolean isVariable) {
    boolean hasParts = type == List.class || type == Map.class;
    if (isVariable) {
      return hasParts
          ? letters(given).startsWith(letters(name))
          : letters(given).equals(letters(name));
    }
    return name.equals(given) || (hasParts && name.isAncestorOf(given));
  }

  /** Returns whether {@code given} is this name with one typo, or without its group. */
  boolean isNearlySetBy(ConfigurationPropertyName given) {
    // The single words of locks.* and registry.*, such as prefix, host and port, are just as likely
    // to be the application's own properties.
    boolean isDistinctive =
        owner == EtcdProperties.class || name.getLastElement(Form.DASHED).contains("-");
    return differByOneTypo(letters(given), letters(name))
        || (isDistinctive && letters(given).equals(name.getLastElement(Form.UNIFORM)));
  }

  /** Returns the name without the prefix, separators and list indexes, in lower case. */
  private static String letters(ConfigurationPropertyName name) {
    var letters = new StringBuilder();
    for (int i = PREFIX.getNumberOfElements(); i < name.getNumberOfElements(); i++) {
      letters.append(name.isNumericIndex(i) ? "" : name.getElement(i, Form.UNIFORM));
    }
    return letters.toString();
  }

  /** Allows one added, missing or wrong letter, or two adjacent letters that are swapped. */
  private static boolean differByOneTypo(String one, String other) {
    int start = 0;
    int oneEnd = one.length();
    int otherEnd = other.length();
    while (start < Math.min(oneEnd, otherEnd) && one.charAt(start) == other.charAt(start)) {
      start++;
    }
    while (start < Math.min(oneEnd, otherEnd)
        && one.charAt(oneEnd - 1) == other.charAt(otherEnd - 1)) {
      oneEnd--;
      otherEnd--;
    }
    String a = one.substring(start, oneEnd);
    String b = other.substring(start, otherEnd);
    return Math.max(a.length(), b.length()) <= 1
        || (a.length() == 2 && new StringBuilder(a).reverse().toString().equals(b));
  }
}
