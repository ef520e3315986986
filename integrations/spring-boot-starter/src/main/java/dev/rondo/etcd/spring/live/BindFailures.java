package dev.rondo.etcd.spring.live;

import static java.util.stream.Collectors.joining;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.PlaceholderResolutionException;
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
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof BindException binding) {
        return describeBinding(binding);
      }
    }
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
    return cause.getClass().getName()
        + Stream.of(cause.getStackTrace()).findFirst().map(place -> " at " + place).orElse("");
  }

  /**
   * Returns a copy of {@code failure} that is safe to log. It keeps all class names and stack
   * traces, but omits the messages.
   */
  public static Throwable withoutMessages(Throwable failure) {
    return withoutMessages(failure, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private static Throwable withoutMessages(Throwable failure, Set<Throwable> seen) {
    var copy = new RedactedException(failure);
    if (seen.add(failure)) { // causes may form a cycle
      if (failure.getCause() != null) {
        copy.initCause(withoutMessages(failure.getCause(), seen));
      }
      for (Throwable suppressed : failure.getSuppressed()) {
        copy.addSuppressed(withoutMessages(suppressed, seen));
      }
    }
    return copy;
  }

  /**
   * Returns whether the message of {@code failure}, or of one of its causes or suppressed
   * exceptions, may quote a property value. We assume so if Spring has failed to bind, convert or
   * inject something, or if a message contains one of {@code values}.
   */
  static boolean mayQuoteValue(Throwable failure, List<String> values) {
    Set<Throwable> all = Collections.newSetFromMap(new IdentityHashMap<>());
    collect(failure, all);
    return all.stream()
        .anyMatch(
            each -> isAboutValue(each) || values.stream().anyMatch(each.toString()::contains));
  }

  private static void collect(@Nullable Throwable failure, Set<Throwable> all) {
    if (failure != null && all.add(failure)) {
      collect(failure.getCause(), all);
      Stream.of(failure.getSuppressed()).forEach(suppressed -> collect(suppressed, all));
    }
  }

  private static boolean isAboutValue(Throwable failure) {
    return failure instanceof BindException
        || failure instanceof ConversionException
        || failure instanceof PlaceholderResolutionException
        || failure instanceof BeansException; // such as a constructor that rejects a @Value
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

  /**
   * Replaces an exception whose message may quote a value. It keeps only the class name and the
   * stack trace.
   */
  private static final class RedactedException extends Exception {
    private static final long serialVersionUID = 1L;

    RedactedException(Throwable original) {
      super(original.getClass().getName());
      setStackTrace(original.getStackTrace());
    }
  }
}
