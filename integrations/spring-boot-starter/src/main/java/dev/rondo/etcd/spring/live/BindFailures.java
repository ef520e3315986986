package dev.rondo.etcd.spring.live;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Throwables;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Describes binding failures without revealing property values, which may be secrets. The
 * descriptions use only names and types, because exception messages from converters, validators and
 * constructors often quote values.
 */
public final class BindFailures {
  private BindFailures() {}

  /**
   * Describes the first {@link BindException} in the chain of causes. If there is none, returns the
   * class of the root cause and the source line that has thrown it.
   */
  public static String describe(Throwable failure) {
    List<Throwable> chain;
    try {
      chain = Throwables.getCausalChain(failure);
    } catch (IllegalArgumentException cycle) {
      chain = List.of(failure);
    }
    Throwable root = chain.get(chain.size() - 1);
    for (Throwable cause : chain) {
      if (cause instanceof BindException binding) {
        return describeBinding(binding, root);
      }
    }
    return root.getClass().getName()
        + Stream.of(root.getStackTrace()).findFirst().map(place -> " at " + place).orElse("");
  }

  private static String describeBinding(BindException failure, Throwable cause) {
    if (cause instanceof BindValidationException invalid) {
      return invalid.getValidationErrors().getAllErrors().stream()
          .map(BindFailures::describeViolation)
          .sorted()
          .collect(joining(", "));
    }
    if (cause instanceof UnboundConfigurationPropertiesException unbound) {
      return unbound.getUnboundProperties().stream()
          .map(
              property ->
                  property.getName()
                      + from(property)
                      + " is unknown, or comes after a gap in a list's indexes")
          .collect(joining(", "));
    }
    // a record component, if a constructor threw
    ConfigurationProperty last = failure.getProperty();
    String origin = last != null && last.getName().equals(failure.getName()) ? from(last) : "";
    return "%s%s is not a valid %s (%s%s)"
        .formatted(
            failure.getName(),
            origin,
            failure.getTarget().getType().toClass().getSimpleName(),
            cause.getClass().getSimpleName(),
            placeInApplication(cause));
  }

  /**
   * Returns the source line in the application's constructor, setter or converter that has thrown
   * the exception, or an empty string if Spring has thrown it.
   */
  private static String placeInApplication(Throwable cause) {
    return Stream.of(cause.getStackTrace())
        .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
        .findFirst()
        .filter(frame -> !frame.getClassName().startsWith("org.springframework."))
        .map(frame -> " at " + frame)
        .orElse("");
  }

  private static String describeViolation(ObjectError error) {
    String field = error instanceof FieldError named ? "." + named.getField() : "";
    return error.getObjectName() + field + from(error) + " violates " + error.getCode();
  }

  private static String from(Object source) {
    Origin origin = Origin.from(source);
    return origin == null ? "" : " from " + origin;
  }
}
