package dev.rondo.etcd.spring.connection;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches unless {@code rondo.etcd.enabled} is false. Spring's own conditions would also take an
 * empty value or a typo for false.
 */
public final class WhenEnabled implements Condition {
  /** Returns whether both the starter and its import are on. */
  public static boolean isImportEnabled(Environment environment) {
    return isEnabled(environment, EtcdProperties.PREFIX)
        && isEnabled(environment, EtcdProperties.PREFIX + ".config");
  }

  private static boolean isEnabled(Environment environment, String prefix) {
    return Binder.get(environment).bind(prefix + ".enabled", Boolean.class).orElseGet(() -> true);
  }

  /** Returns whether the switch of a feature is true, empty or not set. */
  public static boolean isOn(Environment environment, String property) {
    String value = environment.getProperty(property, "");
    return value.isEmpty() || value.equalsIgnoreCase("true");
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isEnabled(context.getEnvironment(), EtcdProperties.PREFIX);
  }
}
