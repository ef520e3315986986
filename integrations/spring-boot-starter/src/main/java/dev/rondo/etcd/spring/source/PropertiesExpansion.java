package dev.rondo.etcd.spring.source;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes what a properties file expands to, without keeping its entries. Spring Boot turns {@code
 * name[]=a,b,c} into one property for each element, and repeats the name in each.
 */
final class PropertiesExpansion {
  private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t\\f]*+$");

  private PropertiesExpansion() {}

  /** Charges the file to the budget, and stops as soon as that is exhausted. */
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
