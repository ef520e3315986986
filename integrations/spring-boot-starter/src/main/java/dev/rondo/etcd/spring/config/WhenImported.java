package dev.rondo.etcd.spring.config;

import java.util.Objects;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if this context has an {@link EtcdImport} of its own, or will have one when it runs. */
public final class WhenImported implements Condition {
  /** Returns whether a build is processing the application, which must not need etcd. */
  static boolean isAheadOfTime() {
    return Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING);
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isAheadOfTime()
        ? ImportMarker.in((ConfigurableEnvironment) context.getEnvironment()).isPresent()
        : Objects.requireNonNull(context.getBeanFactory()).containsLocalBean(ImportListener.BEAN);
  }
}
