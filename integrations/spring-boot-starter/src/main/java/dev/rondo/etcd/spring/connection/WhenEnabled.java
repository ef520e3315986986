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
  /** Returns whether the starter is on. */
  public static boolean isEnabled(Binder binder) {
    return binder.bind(EtcdProperties.PREFIX + ".enabled", Boolean.class).orElseGet(() -> true);
  }

  /** Returns whether the switch of a feature is true, empty or not set. */
  public static boolean isOn(Environment environment, String property) {
    String value = environment.getProperty(property, "");
    return value.isEmpty() || value.equalsIgnoreCase("true");
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isEnabled(Binder.get(context.getEnvironment()));
  }
}
