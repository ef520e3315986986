package dev.rondo.etcd.spring.check;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.ResourcePropertySource;
import org.springframework.util.unit.DataSize;

/**
 * Checks the units and names of the {@code rondo.etcd.*} properties at startup. No message contains
 * a value.
 *
 * <p>The check runs twice: before the import from etcd uses the properties, and before the first
 * bean is created, when etcd and {@code @PropertySource} have added their properties. Only the
 * second run logs warnings.
 */
final class PropertyCheck implements ApplicationListener<SpringApplicationEvent>, Ordered {
  private static final Logger LOG = LoggerFactory.getLogger(PropertyCheck.class);

  private static final Pattern FROM_1_TO_99 = Pattern.compile("\\+?0*[1-9]\\d?");
  private static final Pattern FROM_1_TO_999 = Pattern.compile("\\+?0*[1-9]\\d{0,2}");

  /** The variables that Kubernetes injects for a Service whose name begins with rondo-etcd. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(".*\\.(port(\\[\\d+].*)?|service\\.(host|port.*))");

  /** Not a property. Ignoring it would let users believe that the starter polls. */
  private static final KnownProperty POLL_INTERVAL =
      new KnownProperty(
          KnownProperty.PREFIX.append("config.poll-interval"),
          Duration.class,
          EtcdProperties.class);

  /** Runs just before the import from etcd. */
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 2;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      check(prepared.getEnvironment(), EtcdProperties::isNeededToImport);
    } else if (event instanceof ApplicationPreparedEvent prepared) {
      ConfigurableApplicationContext context = prepared.getApplicationContext();
      context.addBeanFactoryPostProcessor(
          beans -> check(context.getEnvironment(), name -> true).forEach(LOG::warn));
    }
  }

  /**
   * Returns the warnings, or throws an {@link EtcdConfigurationException}.
   *
   * @param isFinal returns whether a property has its value, which etcd cannot override any more
   */
  private static List<String> check(
      Environment environment, Predicate<ConfigurationPropertyName> isFinal) {
    List<String> warnings = new ArrayList<>();
    if (!isOn(environment, KnownProperty.PREFIX)) {
      return warnings;
    }
    for (ConfigurationProperty unknown : unknownIn(environment)) {
      if (POLL_INTERVAL.isSetBy(unknown.getName(), /* isVariable= */ true)
          && hasValue(unknown, environment)) {
        throw new EtcdConfigurationException(
            describe(unknown)
                + " is not a property of the etcd starter, which watches etcd instead of polling."
                + " Remove the property. To notice a stale watch sooner, lower"
                + " rondo.etcd.liveness.heartbeat");
      }
      String meant =
          KnownProperty.ALL.stream()
              .filter(known -> known.isNearlySetBy(unknown.getName()))
              .map(known -> known.name().toString())
              .collect(joining(" or "));
      String name = describe(unknown);
      String advice =
          meant.isEmpty()
              ? "Correct the name, or move a property of your own to another prefix"
              : "Did you mean " + meant + "?";
      if (!meant.isEmpty() && isInLocalFile(unknown) && hasValue(unknown, environment)) {
        throw new EtcdConfigurationException(
            name + " is not a property of the etcd starter. " + advice);
      }
      warnings.add(name + " is not a property of the etcd starter, which ignores it. " + advice);
    }
    KnownProperty.ALL.stream()
        .filter(known -> isFinal.test(known.name()))
        .forEach(known -> checkUnit(known, environment));
    return warnings;
  }

  private static List<ConfigurationProperty> unknownIn(Environment environment) {
    List<ConfigurationProperty> unknown = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        boolean isVariable =
            source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
        for (ConfigurationPropertyName name : names.filter(KnownProperty.PREFIX::isAncestorOf)) {
          if (KnownProperty.ALL.stream().noneMatch(known -> known.isSetBy(name, isVariable))
              && !(isVariable && SERVICE_LINK.matcher(name.toString()).matches())) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null && !property.getValue().toString().isEmpty()) {
              unknown.add(property);
            }
          }
        }
      }
    }
    return unknown;
  }

  /** If a colon was typed in place of {@code =}, the name includes the start of the value. */
  private static String describe(ConfigurationProperty property) {
    if (property.getOrigin() instanceof PropertySourceOrigin origin
        && origin.getPropertyName().contains(":")) {
      return origin.getPropertyName().replaceFirst("(?s):.*", ":...")
          + " from "
          + origin.getPropertySource().getName();
    }
    return property.getName() + " from " + property.getOrigin();
  }

  private static boolean hasValue(ConfigurationProperty property, Environment environment) {
    return !environment.resolvePlaceholders(property.getValue().toString()).isEmpty();
  }

  /**
   * A document that was imported from a URL or a variable is parsed like a file, but is not local.
   */
  private static boolean isInLocalFile(ConfigurationProperty property) {
    return property.getOrigin() instanceof PropertySourceOrigin origin
        && (origin.getPropertySource() instanceof ResourcePropertySource
            || (origin.getOrigin() instanceof TextResourceOrigin text
                && text.getResource() != null
                && (text.getResource().isFile()
                    || text.getResource() instanceof ClassPathResource)));
  }

  private static void checkUnit(KnownProperty known, Environment environment) {
    ConfigurationPropertyName name = known.name();
    if (known.type() == Duration.class && isInUseAndMatches(name, FROM_1_TO_99, environment)) {
      throw new EtcdConfigurationException(
          name
              + " has no unit, and is too small to mean milliseconds. Add a unit, such as s or ms");
    }
    if (known.type() == DataSize.class && isInUseAndMatches(name, FROM_1_TO_999, environment)) {
      throw new EtcdConfigurationException(
          name + " has no unit, and is too small to mean bytes. Add a unit, such as MB or KB");
    }
  }

  private static boolean isInUseAndMatches(
      ConfigurationPropertyName name, Pattern pattern, Environment environment) {
    try {
      String value =
          Binder.get(environment).bind(name.toString(), String.class).orElseGet(() -> "");
      return pattern.matcher(value.strip()).matches() && isOn(environment, name.getParent());
    } catch (BindException e) { // reported when the property is bound for its use
      return false;
    }
  }

  private static boolean isOn(Environment environment, ConfigurationPropertyName feature) {
    try {
      return WhenEnabled.isEnabled(environment, feature.toString());
    } catch (BindException e) { // for example, a placeholder that a later source resolves
      return false;
    }
  }
}
