package dev.rondo.etcd.spring.connection;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * A condition that matches unless {@code rondo.etcd.enabled} is false. Spring's own property
 * conditions are unsuitable, because they also treat an empty value or a typo as false.
 */
public final class WhenEnabled implements Condition {
  /** Returns whether both the starter and its configuration import are enabled. */
  public static boolean isImportEnabled(Environment environment) {
    return isEnabled(environment, EtcdProperties.PREFIX)
        && isEnabled(environment, EtcdProperties.PREFIX + ".config");
  }

  /** Returns false if the property {@code enabled} under {@code prefix} is false. */
  public static boolean isEnabled(Environment environment, String prefix) {
    return Binder.get(environment).bind(prefix + ".enabled", Boolean.class).orElseGet(() -> true);
  }

  /** Returns whether the property that enables a feature is true, empty or not set. */
  public static boolean isOn(Environment environment, String property) {
    String value = environment.getProperty(property, "");
    return value.isEmpty() || value.equalsIgnoreCase("true");
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isEnabled(context.getEnvironment(), EtcdProperties.PREFIX);
  }
}
