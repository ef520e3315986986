package dev.rondo.etcd.spring.live;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Says why a binding has failed. It uses only names and types, because the messages of converters,
 * validators and constructors quote values.
 */
public final class BindFailures {
  private BindFailures() {}

  /**
   * Describes the first failed binding among the causes, or else the type and the place of the root
   * cause.
   */
  public static String describe(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof BindException binding) {
        return describeBinding(binding);
      }
    }
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
    return cause.getClass().getName()
        + Stream.of(cause.getStackTrace()).findFirst().map(place -> " at " + place).orElse("");
  }

  private static String describeBinding(BindException failure) {
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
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
                  property.getName() + from(property) + " is unknown, or follows a gap in a list")
          .collect(joining(", "));
    }
    ConfigurationProperty last = failure.getProperty(); // of a component, if a constructor threw
    String origin = last != null && last.getName().equals(failure.getName()) ? from(last) : "";
    return "%s%s is not a valid %s (%s)"
        .formatted(
            failure.getName(),
            origin,
            failure.getTarget().getType().toClass().getSimpleName(),
            cause.getClass().getSimpleName());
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
