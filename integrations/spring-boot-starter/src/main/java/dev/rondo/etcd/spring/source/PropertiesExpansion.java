package dev.rondo.etcd.spring.source;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes the expanded size of a properties file, without keeping its entries in memory. A file
 * can expand because Spring Boot turns {@code name[]=a,b,c} into one property per element, and each
 * of those properties repeats the name.
 */
final class PropertiesExpansion {
  private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t\\f]*+$");

  private PropertiesExpansion() {}

  /** Counts the file against the budget, and throws as soon as the budget is exhausted. */
  static void charge(ConfigKey key, ParseBudget budget) throws IOException {
    String text = key.text();
    budget.spendDocument(key);
    DOCUMENT_SEPARATOR.matcher(text).results().forEach(separator -> budget.spendDocument(key));
    @SuppressWarnings("serial")
    Properties entries =
        new Properties() {
          @Override
          public synchronized @Nullable Object put(Object name, Object value) {
            chargeEntry(key, budget, name.toString(), value.toString());
            return null;
          }
        };
    entries.load(new StringReader(text));
  }

  private static void chargeEntry(ConfigKey key, ParseBudget budget, String name, String value) {
    long properties =
        name.trim().endsWith("[]") ? 1 + value.chars().filter(each -> each == ',').count() : 1;
    budget.spend(key, 2 * properties, properties * name.length() + value.length());
  }
}
