package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@code @ConfigurationProperties} beans that a configuration change affects, and checks
 * that they can be bound with the new values.
 */
public final class PropertiesBeans {
  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory factory;
  private final PropertiesBinder binder;

  public PropertiesBeans(ConfigurableApplicationContext context, LiveRecords records) {
    this.context = context;
    this.factory = context.getBeanFactory();
    this.binder = records.binder().forContext(context);
  }

  /**
   * Returns the names of the beans whose values may be different in {@code next}.
   *
   * @param changed the names of the properties that have changed directly. This method also
   *     considers properties that change indirectly, through a placeholder.
   */
  public List<String> affectedBy(Set<String> changed, ConfigurableEnvironment next) {
    if (changed.isEmpty()) {
      return List.of();
    }
    List<ConfigurationPropertyName> names = changedThroughPlaceholders(next);
    changed.forEach(name -> names.add(ConfigurationPropertyName.adapt(name, '.')));
    return Stream.of(factory.getBeanDefinitionNames())
        .filter(bean -> annotationOf(bean).filter(each -> concerns(names, bean, each)).isPresent())
        .toList();
  }

  private boolean concerns(
      List<ConfigurationPropertyName> names, String bean, ConfigurationProperties annotation) {
    var prefix = ConfigurationPropertyName.adapt(annotation.prefix(), '.');
    return names.stream().anyMatch(name -> prefix.equals(name) || prefix.isAncestorOf(name))
        || injectsValues(typeOf(bean));
  }

  /**
   * Returns whether the class has a {@code @Value} field or method. A {@code @Value} can read any
   * property, so every change affects such a bean.
   */
  private static boolean injectsValues(Class<?> type) {
    List<AnnotatedElement> members = new ArrayList<>();
    ReflectionUtils.doWithFields(type, members::add);
    ReflectionUtils.doWithMethods(type, members::add);
    return members.stream().anyMatch(member -> member.isAnnotationPresent(Value.class));
  }

  private List<ConfigurationPropertyName> changedThroughPlaceholders(ConfigurableEnvironment next) {
    List<ConfigurationPropertyName> names = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(next)) {
      if (source instanceof IterableConfigurationPropertySource iterable) {
        iterable.stream()
            .filter(name -> resolvesDifferently(source, name, next))
            .forEach(names::add);
      }
    }
    return names;
  }

  private boolean resolvesDifferently(
      ConfigurationPropertySource source, ConfigurationPropertyName name, Environment next) {
    try {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      return property != null
          && property.getValue() instanceof CharSequence value
          && value.toString().contains("${")
          && !next.resolvePlaceholders(value.toString())
              .equals(context.getEnvironment().resolvePlaceholders(value.toString()));
    } catch (RuntimeException e) {
      return true; // assume a change; if a bean reads the property, check() reports the failure
    }
  }

  /**
   * Checks the beans by binding a throwaway instance of each from {@code next}, as the next startup
   * would.
   *
   * @throws EtcdConfigurationException if a bean can be bound with the current values, but not with
   *     the new values
   */
  public void check(List<String> beans, ConfigurableEnvironment next) {
    for (String bean : beans) {
      if (isSafeToInstantiate(bean)) {
        Optional<EtcdConfigurationException> failure = tryToBind(bean, next);
        // If binding also fails with the current values, the change is not to blame. The bean may
        // be valid only with values that its factory method sets.
        if (failure.isPresent() && tryToBind(bean, context.getEnvironment()).isEmpty()) {
          throw failure.get();
        }
      }
    }
  }

  private Optional<EtcdConfigurationException> tryToBind(
      String bean, ConfigurableEnvironment environment) {
    try {
      binder.checkBean(typeOf(bean), annotationOf(bean).orElseThrow(), environment);
      return Optional.empty();
    } catch (EtcdConfigurationException e) {
      return Optional.of(e);
    }
  }

  /**
   * Returns whether it is safe to create a throwaway instance, which requires constructor binding
   * or a sole constructor without parameters. Other constructors take other beans, and may have
   * side effects on them.
   */
  private boolean isSafeToInstantiate(String bean) {
    Constructor<?>[] constructors = typeOf(bean).getDeclaredConstructors();
    return (constructors.length == 1 && constructors[0].getParameterCount() == 0)
        || factory.getBeanDefinition(bean).getAttribute(BindMethod.class.getName())
            == BindMethod.VALUE_OBJECT;
  }

  private Class<?> typeOf(String bean) {
    return ClassUtils.getUserClass(
        Objects.requireNonNullElse(factory.getType(bean, false), Object.class));
  }

  /**
   * Returns the bean's {@code @ConfigurationProperties} annotation. An annotation on the factory
   * method is listed last, and overrides an annotation on the class.
   */
  private Optional<ConfigurationProperties> annotationOf(String bean) {
    if (factory.getBeanDefinition(bean).isAbstract()) {
      return Optional.empty();
    }
    return factory.findAllAnnotationsOnBean(bean, ConfigurationProperties.class, false).stream()
        .reduce((first, last) -> last);
  }
}
